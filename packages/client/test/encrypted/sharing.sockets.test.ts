// Integration test: many key exchanges.
/** Adding and removing the members of a document. */
import { randomBytes } from 'node:crypto'
import type { WebSocketLike } from '@joinery/transport/websocket'
import { expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { decodeServerFrame } from '../../../sync/src/session/wire/frame-codec.ts'
import { documentEncryption, openEncryption } from '../../src/encrypted.ts'
import { expectBody, expectState, ID, schema, startDevice, startPeople, startShared, until, write } from './support.ts'

const trusting = { acceptFrom: () => true }

it('asks once before it opens documents from a stranger', async () => {
  const at = await startPeople()
  const [ann, ben] = [await startDevice(at, 'ann'), await startDevice(at, 'ben')]
  for (const id of [ID, 'private/second']) {
    const doc = await ann.open(id)
    await write(doc, 'one')
    await documentEncryption(doc).share('user:ben')
  }
  const doc = await ben.open()
  const invitedBy = { who: 'user:ann', fingerprint: ann.keys.status.fingerprint }
  expect(documentEncryption(doc).status).toMatchObject({ state: 'invited', invitedBy, problems: [] })
  expect(doc.toJSON()).toEqual({})
  await documentEncryption(doc).accept()
  await doc.loaded
  expect([doc.toJSON(), (await ben.open('private/second')).toJSON()]).toEqual([{ body: 'one' }, { body: 'one' }])
})

it('waits for a key if it has only a role', async () => {
  const { at, anns } = await startShared()
  const sharing = documentEncryption(anns)
  await expect(sharing.share('user:cat')).rejects.toMatchObject({ code: 'ENCRYPTION_NO_IDENTITY' })
  await at.call('ann', 'PUT', `docs/${encodeURIComponent(ID)}/access/user:cat`, { role: 'writer' })
  const cats = await (await startDevice(at, 'cat', trusting)).open()
  await expectState(cats, 'waiting-for-key')
  expect(await sharing.waiting()).toEqual(['user:cat'])
  await sharing.share('user:cat', { role: 'reader' })
  await expectBody(cats, 'one')
  expect(cats.access.mayWrite()).toBe(false)
  await expect(documentEncryption(cats).remove('user:ben')).rejects.toMatchObject({ code: 'ENCRYPTION_NOT_OWNER' })
})

it('keeps the edits of a removed member, and those that others made offline meanwhile', async () => {
  const { at, anns, bens } = await startShared()
  const [cat, dan] = [await startDevice(at, 'cat', trusting), await startDevice(at, 'dan', trusting)]
  await documentEncryption(anns).share('user:cat')
  await write(bens, ' two')
  const cats = await cat.open()
  await cat.disconnect()
  cats.change(({ body }) => body.insert(0, 'zero '))
  await documentEncryption(anns).remove('user:ben')
  await documentEncryption(anns).share('user:dan', { history: false })
  await write(anns, ' three')
  const dans = await dan.open()
  expect(dans.toJSON().body).toBe('one two three')
  await cat.connect()
  for (const doc of [anns, cats, dans]) {
    await expectBody(doc, 'zero one two three')
    expect(documentEncryption(doc).status.problems).toEqual([])
  }
  expect([bens.access.role, bens.toJSON().body]).toEqual(['none', 'one two'])
})

it.each(['discard', 'return'])('lists the unsent edits of a removed member as refused: %s', async (outcome) => {
  const { ben, anns, bens } = await startShared()
  await ben.disconnect()
  bens.change(({ title }) => title.set('late'))
  await documentEncryption(anns).remove('user:ben')
  await ben.restart()
  await ben.connect()
  const doc = await ben.open()
  await until(() => doc.status.refused === 1)
  expect(doc.refused.list[0]?.patches).toEqual([{ type: 'set', path: ['title'], value: 'late' }])
  if (outcome === 'discard') await doc.refused.discard()
  await documentEncryption(anns).share('user:ben')
  await until(() => doc.status.connection === 'live')
  await write(doc, ' two')
  await expectBody(anns, 'one two')
  for (const each of [anns, doc]) expect(each.toJSON().title).toBe(outcome === 'discard' ? undefined : 'late')
})

it.each(['share', 'discard'] as const)(
  'reveals private edits under a shared id only on request: %s',
  async (privateEdits) => {
    const { ann, ben } = await startShared()
    await ben.disconnect()
    const [anns, bens] = [await ann.open('private/same'), await ben.open('private/same')]
    bens.change(({ title }) => title.set('secret'))
    await write(anns, 'one')
    await documentEncryption(anns).share('user:ben')
    await ben.connect()
    await expectState(bens, 'conflict')
    await expect(documentEncryption(bens).accept()).rejects.toMatchObject({ code: 'ENCRYPTION_STATE' })
    expect([anns.toJSON(), bens.toJSON()]).toEqual([{ body: 'one' }, { title: 'secret' }])
    await documentEncryption(bens).accept({ privateEdits })
    await write(bens, ' two')
    await expectBody(anns, 'one two')
    for (const doc of [anns, bens]) expect(doc.toJSON().title).toBe(privateEdits === 'share' ? 'secret' : undefined)
  },
)

it('orders the changes of two owners', async () => {
  const { at, anns, bens } = await startShared()
  await Promise.all([startDevice(at, 'cat'), startDevice(at, 'dan')])
  await documentEncryption(anns).share('user:ben', { role: 'owner' })
  await until(() => bens.access.role === 'owner')
  await Promise.all([documentEncryption(anns).share('user:cat'), documentEncryption(bens).share('user:dan')])
  for (const doc of [anns, bens]) await expect.poll(() => documentEncryption(doc).status.members.length).toBe(4)
})

it('rejects changes of members while offline', async () => {
  const { ann, anns } = await startShared()
  await ann.disconnect()
  await expect(documentEncryption(anns).remove('user:ben')).rejects.toMatchObject({ code: 'CLIENT_OFFLINE' })
})

it('keeps the last edit of a removed member although acknowledgements overtake it', async () => {
  const at = await startPeople()
  let held: (() => void)[] | undefined
  class LaggingSocket extends WebSocket {
    override emit(event: string, ...args: [ArrayBuffer]): boolean {
      const deliver = () => super.emit(event, ...args)
      const isUpdate = event === 'message' && decodeServerFrame(new Uint8Array(args[0]))?.kind === 'update'
      return isUpdate && held ? held.push(deliver) > 0 : deliver()
    }
  }
  const ann = at.client('ann', { openSocket: (url) => new LaggingSocket(url) as unknown as WebSocketLike })
  openEncryption(ann, { documents: '', deviceKey: randomBytes(32) })
  const [anns, ben] = [ann.open(ID, schema), await startDevice(at, 'ben', trusting)]
  await documentEncryption(anns).share('user:ben')
  const [bens, late] = [await ben.open(), [] as (() => void)[]]
  held = late
  await write(bens, 'last')
  const stored = () => at.call('ann', 'GET', `docs/${encodeURIComponent(ID)}?bytes=true`)
  const logLength = async () => Object.keys((await stored()).json.value['joinery:keys']).length
  const before = await logLength()
  const removing = documentEncryption(anns).remove('user:ben')
  await until(async () => (await logLength()) > before)
  held = undefined
  for (const deliver of late) deliver()
  await removing
  expect([anns.toJSON().body, documentEncryption(anns).status.problems]).toEqual(['last', []])
})

it.each(['open', 'closed'])(
  'makes an offline edit readable without history while the document is %s',
  async (state) => {
    const { at, ben, anns, bens } = await startShared({ limits: { compactionDelayMsMax: 3_600_000 } })
    const cat = await startDevice(at, 'cat', trusting)
    await ben.disconnect()
    bens.change(({ body }) => body.insert(3, ' two'))
    await (state === 'open' ? bens.durable() : bens.close())
    await documentEncryption(anns).share('user:cat', { history: false })
    await Promise.all([ben.connect(), state === 'open' ? bens.saved() : until(() => ben.client.status.pending === 0)])
    await ben.client.close()
    expect((await cat.open()).toJSON().body).toBe('one two')
  },
)

it('refuses options of `share` that would give more than was meant', async () => {
  const sharing = documentEncryption((await startShared()).anns)
  for (const options of ['reader', { history: 'none' }, { roles: 'reader' }]) {
    await expect(sharing.share('user:ben', options as never)).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
  }
})
