/** What the server sends on the early relay channel, and what everything else sees meanwhile. */
import { collection } from '@joinery/client'
import { Doc, defineSchema, encodeBundle, lww } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { encodeFrame, type Frame, type Role, StoreError } from '@joinery/sync'
import { decodeRelayed, earlyRelayChannel } from '@joinery/sync/internal'
import { expect, onTestFinished, test } from 'vitest'
import type { SyncServerOptions } from '../../src/index.ts'
import { until } from '../live/harness.ts'
import { type PeopleServer, startPeople } from '../live/people.ts'
import { hello, openRaw, subscribe } from '../live/raw-client.ts'
import { startReceiver } from '../webhooks/receiver.ts'
import { HeldStore } from './held-store.ts'

const schema = defineSchema({ title: lww<string>() })
const backend = { tenant: 'acme', node: 'backend' }

/** A client that never sends credit, never resends, and ignores its role. */
async function join(at: PeopleServer, name: string, asks = true) {
  const raw = await openRaw(at.wsUrl)
  onTestFinished(() => raw.socket.terminate())
  const send = (frame: Frame) => raw.socket.send(encodeFrame(frame))
  const heard: readonly Frame[] = raw.heard
  const roundTrip = async () => {
    send({ kind: 'ping', nonce: 1 })
    await raw.next('pong')
  }
  send({ ...hello(name), versions: [8, 8], credential: name } as Frame)
  await raw.next('welcome')
  send({ ...subscribe('plan'), window: 0, deflates: false } as Frame)
  const { handle, incarnation } = await raw.next('subscribed')
  await raw.next('synced')
  if (asks) send({ kind: 'request-extension', handle, channel: earlyRelayChannel, payload: new Uint8Array(0) })
  await roundTrip()
  raw.heard.length = 0
  const newDoc = (node = name) => new Doc({ actor: newActor(node), incarnation, schema })
  const own = newDoc()
  let batch = 0
  return {
    next: raw.next,
    newDoc,
    kinds: () => heard.map(({ kind }) => kind),
    /** Returns once the server has queued the change. */
    async write(title: string, doc = own) {
      const change = doc.change((root) => root.title.set(title)) as Uint8Array
      batch += 1
      send({ kind: 'changes', handle, batch, restart: false, tellReceived: false, payload: encodeBundle([change]) })
      await roundTrip()
      return { who: `user:${name}`, change }
    },
    async relayed() {
      await roundTrip()
      return heard.flatMap((frame) => (frame.kind === 'extension' ? decodeRelayed(frame.payload) : []))
    },
  }
}

async function start(options: SyncServerOptions = {}) {
  const disk = new HeldStore()
  const at = await startPeople({ store: disk.store, ...options })
  await at.call('olga', 'PUT', 'docs/plan', { type: 'doc', value: { title: { type: 'lww', value: 'old' } } })
  const grant = (who: string, role: Role) => at.sync.service.access!.set(backend, 'plan', { who: `user:${who}`, role })
  for (const who of ['ann', 'ben', 'eve']) await grant(who, 'writer')
  return { disk, at, grant, ann: await join(at, 'ann'), ben: await join(at, 'ben') }
}

test('changes reach those who ask, with their author, even behind an unfinished commit', async () => {
  const { disk, at, ann, ben } = await start()
  const eve = await join(at, 'eve', false)
  disk.hold()
  const written = [await ann.write('a'), await ann.write('b'), await ann.write('c')]
  expect(await ben.relayed()).toEqual(written)
  await Promise.all([ann.relayed(), eve.relayed()])
  expect([disk.held, ann.kinds(), eve.kinds(), new Set(ben.kinds())]).toEqual([1, [], [], new Set(['extension'])])
  disk.release()
  await Promise.all([ann.next('ack'), ben.next('update'), eve.next('update')])
})

test('HTTP, catch-up, lists and webhooks never see a relayed change whose commit fails', async () => {
  const { disk, at, ann, ben } = await start({ privateWebhooks: true })
  const receiver = await startReceiver()
  receiver.secret = (await at.call('backend', 'POST', 'webhooks', { url: receiver.url })).json.secret
  disk.hold()
  await ann.write('lost')
  expect(await ben.relayed()).toHaveLength(1)
  const read = at.call('eve', 'GET', 'docs/plan')
  const client = at.client('eve')
  const [doc, list] = [client.open('plan', schema), collection(client, 'pl', { schema, fields: ['title'] }).find()]
  const listed: string[] = []
  list.subscribe(() => listed.push(JSON.stringify(list.items)))
  await until(() => at.logged.filter((line) => line.includes('session began')).length === 3, 'the third session')
  await ben.relayed()
  disk.release(new Error('disk full'))
  expect((await read).json.value).toEqual({ title: 'old' })
  await doc.loaded
  expect(doc.toJSON()).toEqual({ title: 'old' })
  await until(() => listed.join().includes('old'), 'the list')
  expect(listed.join()).not.toContain('lost')
  await at.call('backend', 'DELETE', 'docs/plan')
  await expect.poll(() => receiver.accepted.map(({ type }) => type)).toEqual(['document.deleted'])
})

test('a failed commit closes only the receivers, before any acknowledgement, and pauses the relay', async () => {
  const { disk, at, ann, ben } = await start()
  const eve = await join(at, 'eve', false)
  disk.hold()
  await ann.write('lost')
  await ben.write('kept')
  disk.release(new Error('disk full'))
  expect(await ben.next('closed')).toMatchObject({ code: 'unavailable' })
  await Promise.all([ann.next('refused'), ann.next('update'), eve.next('update'), ben.relayed()])
  expect(ben.kinds()).toEqual(['extension'])
  const again = await join(at, 'ben')
  disk.hold()
  await eve.write('later')
  expect(await again.relayed()).toEqual([])
})

test('a commit that succeeds after a conflict is relayed once, and closes nothing', async () => {
  const { disk, ann, ben } = await start()
  disk.hold()
  const written = await ann.write('new')
  disk.release(new StoreError('STORE_CONFLICT', 'another server was first'))
  await Promise.all([ann.next('ack'), ben.next('update')])
  expect(await ben.relayed()).toEqual([written])
  expect(ben.kinds()).not.toContain('closed')
})

test('a change that is refused after a conflict with another server closes its receivers', async () => {
  const { disk, ann, ben } = await start()
  const other = await startPeople({ store: disk.inner })
  disk.hold()
  await ann.write('lost')
  await other.call('backend', 'PUT', 'docs/plan/access/user:ann', { role: 'reader' })
  disk.release()
  expect(await ann.next('refused')).toMatchObject({ code: 'permission_denied' })
  expect(await ben.next('closed')).toMatchObject({ code: 'unavailable' })
})

test.each(['role', 'policy', 'quota', 'author', 'gap'])(
  'a change refused for its %s is not relayed',
  async (reason) => {
    let isAllowed = true
    const { disk, at, grant, ben } = await start({ policy: () => isAllowed || 'not now' })
    const ann = await join(at, 'ann', false)
    const eve = await join(at, 'eve')
    const doc = ann.newDoc(reason === 'author' ? 'ben' : 'ann')
    if (reason === 'role') await grant('ann', 'reader')
    if (reason === 'quota') await at.sync.tenantLimits.set({ tenant: 'acme', settings: { bytes: 50_000 } })
    if (reason === 'gap') doc.change(({ title }) => title.set('never sent'))
    // Admission must wait, or it would refuse the change before the relay's turn.
    disk.hold()
    await ben.write('first')
    await until(() => disk.held === 1, 'the commit')
    const permitted = await eve.write('permitted')
    isAllowed = reason !== 'policy'
    await ann.write('x'.repeat(60_000), doc)
    expect(await ben.relayed()).toEqual([permitted])
    disk.release()
    await ann.next('refused')
  },
)

test('a reader who has lost access receives nothing', async () => {
  const { disk, grant, ann, ben } = await start()
  await grant('ben', 'none')
  expect(await ben.next('closed')).toMatchObject({ code: 'permission_denied' })
  disk.hold()
  await ann.write('secret')
  expect(await ben.relayed()).toEqual([])
})

test('a reader whose window is full receives nothing', async () => {
  const { disk, ann, ben } = await start()
  for (const letter of 'abcde') {
    await ann.write(letter.repeat(60_000))
    await ben.next('update')
  }
  const before = (await ben.relayed()).length
  disk.hold()
  await ann.write('more')
  expect(await ben.relayed()).toHaveLength(before)
})

test('earlyRelay: false turns the relay off', async () => {
  const { disk, ann, ben } = await start({ earlyRelay: false })
  disk.hold()
  await ann.write('new')
  expect(await ben.relayed()).toEqual([])
})

test.each([
  [undefined, 0],
  [true, 1],
])('on a store that servers share, earlyRelay: %s relays %i changes', async (earlyRelay, count) => {
  const disk = new HeldStore()
  Object.assign(disk.inner, { watch: () => () => undefined })
  const { ann, ben } = await start({ store: disk.store, earlyRelay })
  disk.hold()
  await ann.write('new')
  expect(await ben.relayed()).toHaveLength(count)
})
