/** Every frame that a client can send, tried by every kind of caller under default settings. */
import { defineSchema, encodeBundle, lww, richText, SchemaDoc } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { encodeFrame, type Frame, type From, kinds, protocolVersion } from '@joinery/sync'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { decodeServerFrame } from '../../../sync/src/session/wire/frame-codec.ts'
import { until } from '../live/harness.ts'
import { type Caller, meets, type Need, SECRET, startSite, TENANT } from './callers.ts'

const site = await startSite()
afterAll(site.close)

const schema = defineSchema({ title: lww<string>(), body: richText() })
const utf8 = (value: unknown) => Buffer.from(JSON.stringify(value))
const NOTHING = { by: 'nothing' } as const

/** A session, which the server may have refused. */
async function connect({ credential }: Caller, { isLate = false } = {}) {
  const socket = new WebSocket(site.wsUrl)
  onTestFinished(() => socket.terminate())
  const heard: Frame[] = []
  const bytes: Buffer[] = []
  socket.on('message', (data: Buffer) => bytes.push(data) && heard.push(decodeServerFrame(Uint8Array.from(data))))
  await new Promise((resolve, reject) => socket.on('open', resolve).on('error', reject))
  const send = (frame: Frame) => socket.send(encodeFrame(frame))
  /** Waits for one of these frames, or for the end of the session. */
  const next = async (...wanted: Frame['kind'][]) => {
    const find = () => heard.find(({ kind }) => wanted.includes(kind) || kind === 'goodbye')
    await until(() => find() !== undefined || socket.readyState === WebSocket.CLOSED, wanted.join())
    return find()
  }
  const greeting = {
    kind: 'hello',
    versions: [protocolVersion, protocolVersion],
    tenant: TENANT,
    node: 'device',
    agent: '',
  } as const
  send({ ...greeting, features: isLate ? 1 : 0, credential: isLate ? '' : credential })
  if (isLate) send({ kind: 'auth', credential })
  const isWelcome = (await next('welcome'))?.kind === 'welcome'
  const subscribe = (id: string, more = {}) => {
    send({
      kind: 'subscribe',
      request: 1,
      id,
      type: 'doc',
      actor: '',
      window: 1 << 20,
      from: NOTHING,
      resume: undefined,
      deflates: false,
      shortens: false,
      ...more,
    })
    return next('synced', 'refused')
  }
  /** Whether the server has sent any of the document's content or its id. */
  const hasSeen = () => bytes.some((each) => each.includes(SECRET))
  return { isWelcome, heard, send, next, subscribe, hasSeen }
}

/** The caller tries to subscribe, and then uses the handle that the owner got, whatever the outcome. */
async function besideOwner(caller: Caller, given?: string, from: From = NOTHING) {
  const id = given ?? (await site.createDocument())
  const [owner, session] = [await connect(site.owner), await connect(caller)]
  const { handle } = (await owner.subscribe(id)) as { handle: number }
  await session.subscribe(id, { from })
  /** Resolves when the server has dealt with everything that the caller has sent. */
  const settle = () => {
    session.send({ kind: 'ping', nonce: 1 })
    return session.next('pong')
  }
  return { id, owner, session, handle, settle }
}

async function edits(caller: Caller, as: 'changes' | 'upload' | 'snapshot'): Promise<boolean> {
  const id = await site.createDocument()
  const read = () => site.must(site.owner, 'GET', `/v1/docs/${id}?bytes=true`)
  const doc = SchemaDoc.load(Uint8Array.fromBase64((await read()).bytes), { schema, actor: newActor('device') })
  const change = doc.change(({ title }) => title.set('Changed'))!
  // A copy with more than the server has makes the server ask for a snapshot.
  const ahead = {
    by: 'vector',
    incarnation: doc.incarnation,
    entries: [...doc.version().entries()],
    owns: false,
  } as const
  const { session, handle } = await besideOwner(caller, id, as === 'snapshot' ? ahead : NOTHING)
  const payload = as === 'snapshot' ? doc.snapshot() : encodeBundle([change])
  const batch = { handle, batch: 1, tellReceived: false, restart: false, payload }
  session.send(
    as === 'upload' ? { kind: as, ...batch, total: payload.length, offset: 0 } : { kind: 'changes', ...batch },
  )
  await session.next('ack', 'refused')
  return (await read()).value.title === 'Changed'
}

/** Whether the owner hears what the caller sends. Another session of the owner then sends the same, as an end mark. */
async function reaches(caller: Caller, frameOf: (handle: number, id: string, text: string) => Frame): Promise<boolean> {
  const { id, owner, session, handle, settle } = await besideOwner(caller)
  const hasHeard = (text: string) =>
    owner.heard
      .flatMap((each) =>
        each.kind === 'peers' ? each.peers.map(({ state }) => state) : each.kind === 'event' ? [each.payload] : [],
      )
      .some((payload) => Buffer.from(payload).includes(text))
  session.send(frameOf(handle, id, 'first'))
  await settle()
  const last = await connect(site.owner)
  await last.subscribe(id)
  last.send(frameOf(handle, id, 'last'))
  await until(() => hasHeard('last'), 'the end mark')
  return hasHeard('first')
}

/** Whether the caller has received content after sending a frame about the document. */
async function seesAfter(caller: Caller, frameOf: (handle: number) => Frame): Promise<boolean> {
  const { session, handle, settle } = await besideOwner(caller)
  session.send(frameOf(handle))
  await settle()
  return session.hasSeen()
}

async function isListed(caller: Caller, query: object): Promise<boolean> {
  await site.createDocument()
  const session = await connect(caller)
  await session.subscribe(SECRET, { query: JSON.stringify({ fields: { title: '' }, limit: 3, ...query }) })
  return session.hasSeen()
}

async function pongs(caller: Caller, ...frames: Frame[]): Promise<boolean> {
  const session = await connect(caller)
  for (const frame of [...frames, { kind: 'ping', nonce: 1 } as const]) session.send(frame)
  return (await session.next('pong'))?.kind === 'pong'
}

/** By kind of frame: what it needs, and whether it had its effect. Text after `#` tells rows of one kind apart. */
const rows: Readonly<Record<string, readonly [Need, (caller: Caller) => Promise<boolean>]>> = {
  hello: ['tenant', async (caller) => (await connect(caller)).isWelcome],
  auth: ['tenant', async (caller) => (await connect(caller, { isLate: true })).isWelcome],
  ping: ['tenant', pongs],
  pong: ['tenant', (caller) => pongs(caller, { kind: 'pong', nonce: 1 })],
  subscribe: ['reader', async (caller) => (await besideOwner(caller)).session.hasSeen()],
  'subscribe # a list': ['reader', (caller) => isListed(caller, {})],
  'subscribe # a search': ['reader', (caller) => isListed(caller, { search: { text: SECRET } })],
  credit: ['reader', (caller) => seesAfter(caller, (handle) => ({ kind: 'credit', handle, bytes: 0 }))],
  unsubscribe: ['reader', (caller) => seesAfter(caller, (handle) => ({ kind: 'unsubscribe', handle }))],
  changes: ['writer', (caller) => edits(caller, 'changes')],
  'changes # a snapshot': ['owner', (caller) => edits(caller, 'snapshot')],
  upload: ['writer', (caller) => edits(caller, 'upload')],
  presence: [
    'commenter',
    (caller) => reaches(caller, (handle, _, text) => ({ kind: 'presence', handle, state: utf8(text) })),
  ],
  broadcast: [
    'commenter',
    (caller) => reaches(caller, (handle, _, text) => ({ kind: 'broadcast', handle, id: text, payload: utf8(text) })),
  ],
  list: [
    'reader',
    async (caller) => {
      await site.createDocument()
      const session = await connect(caller)
      session.send({ kind: 'list' })
      await session.next('listed')
      return session.hasSeen()
    },
  ],
  'request-extension': [
    'reader',
    async (caller) => {
      const { session, handle, settle } = await besideOwner(caller)
      session.send({
        kind: 'request-extension',
        handle,
        channel: 1,
        payload: utf8({ kind: 'join', secret: 'a'.repeat(32) }),
      })
      await settle()
      return (await session.next('extension', 'refused'))?.kind === 'extension'
    },
  ],
}

test('every frame of a client has a row', () => {
  const sent = Object.entries(kinds).flatMap(([kind, byte]) => (byte < kinds.welcome ? [kind] : []))
  expect(new Set(Object.keys(rows).map((name) => name.split(' # ')[0]))).toEqual(new Set(sent))
})

test.each(Object.entries(rows))('%s has an effect only for the right callers', async (_, [need, hasEffect]) => {
  for (const caller of site.callers) expect.soft(await hasEffect(caller), caller.name).toBe(meets(caller, need))
})
