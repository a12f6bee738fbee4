// Integration test: starts servers for many scenarios.
import { randomBytes } from 'node:crypto'
import { setImmediate as turn } from 'node:timers/promises'
import { memoryStore } from '@joinery/storage/memory'
import { kinds } from '@joinery/sync'
import { describe, expect, it, onTestFinished } from 'vitest'
import { documentEncryption, openEncryption } from '../../src/encrypted.ts'
import type { Client } from '../../src/index.ts'
import { collection } from '../../src/lists/collection.ts'
import { sharedDocuments } from '../../src/lists/shared.ts'
import { documentEvents } from '../../src/presence/events.ts'
import { connectPages } from '../../src/webrtc.ts'
import { newOrigin } from '../live/origin.ts'
import { until } from '../live/support.ts'
import { FakeNetwork } from '../webrtc/fake-rtc.ts'
import { Host, type Note, schema } from './host.ts'

const type = (doc: Note, words: string) => doc.change(({ body }) => body.insert(body.length, words))
const bodyOf = (doc: Note) => doc.root.body.toString()
const othersOf = (doc: Note) => Array.from(doc.presence.others.values(), ({ state }) => state).join()

async function join(client: Client, id = 'note'): Promise<Note> {
  const doc = client.open(id, schema)
  await until(() => doc.status.connection === 'live')
  type(doc, '.')
  await doc.saved()
  doc.presence.set('here')
  return doc
}

async function pair(host: Host, clients = [host.client('ann'), host.client('ben')] as const) {
  const docs = [await join(clients[0]), await join(clients[1])] as const
  await until(() => docs.every((doc) => othersOf(doc) === 'here'))
  return docs
}

/** Collects every change of a document's connection, or of who is present. */
function flickerOf(docs: readonly Note[]): string[] {
  const seen: string[] = []
  for (const doc of docs) {
    const read = () => `${doc.status.connection} ${[...doc.presence.others.keys()]}`
    const first = read()
    const look = () => void (read() === first || seen.push(read()))
    doc.onStatus(look)
    doc.presence.subscribe(look)
  }
  return seen
}

/** Each document in turn edits after a long sleep. */
async function expectSeamless(host: Host, docs: readonly Note[]): Promise<void> {
  await host.sleep()
  const [flicker, connections] = [flickerOf(docs), host.wires.length]
  const traffic = () => host.wires.map(({ frames }) => frames.length)
  for (const doc of docs) {
    const before = traffic()
    await host.pass(130)
    expect(traffic()).toEqual(before)
    type(doc, 'x')
    await doc.saved()
    await until(() => docs.every((other) => bodyOf(other) === bodyOf(doc)))
    await host.sleep()
  }
  expect([flicker, host.wires.length]).toEqual([[], connections])
}

function tabsOf(host: Host): () => Client {
  const origin = newOrigin()
  onTestFinished(() => origin.close())
  return () => origin.openTab(host.as('anna'))
}

describe('parking goes unnoticed', () => {
  it('by the status, and by lists', async () => {
    const host = new Host()
    host.isShared = true
    const [ann, ben] = [host.client('ann'), host.client('ben')]
    const docs = await pair(host, [ann, ben])
    const [list, shared] = [collection(ben, '', { schema, fields: ['title'] }).find(), sharedDocuments(ben)]
    await host.sleep()
    const events: string[] = []
    ben.onStatus(() => events.push('client'))
    docs[1].onStatus(() => events.push('document'))
    list.subscribe(() => events.push('list'))
    shared.subscribe(() => shared.isLive || events.push('shared'))
    await host.awake(() => {})
    await host.sleep()
    expect(events).toEqual([])
    await expectSeamless(host, docs)
    await join(ann, 'second')
    await until(() => list.items.length === 2 && shared.list.length === 2)
  })

  it('by open tabs, and by a new tab', async () => {
    const host = new Host()
    host.isShared = true
    const [openTab, ben] = [tabsOf(host), host.client('ben')]
    const [first, second] = [openTab(), openTab()]
    const others = [await join(second, 'other'), await join(ben, 'other')]
    const docs = [...(await pair(host, [first, ben])), await join(second)]
    await expectSeamless(host, docs)
    await expectSeamless(host, others)
    await join(openTab(), 'third')
    expect(host.wires).toHaveLength(4)
  })

  it('by encrypted documents', async () => {
    const host = new Host()
    host.isShared = true
    const [ann, ben] = ['ann', 'ben'].map((user) => host.client(user, { storage: memoryStore() })) as [Client, Client]
    await Promise.all(
      [ann, ben].map((each) => openEncryption(each, { documents: 'private/', deviceKey: randomBytes(32) }).loaded),
    )
    const anns = await join(ann, 'private/note')
    await documentEncryption(anns).share('user:ben')
    const bens = ben.open('private/note', schema)
    await bens.ready
    await documentEncryption(bens).accept()
    bens.presence.set('here')
    anns.presence.set('there')
    await until(() => othersOf(anns) === 'here' && othersOf(bens) === 'there')
    await expectSeamless(host, [anns, bens])
    // Identities are checked once after parking.
    await until(async () => {
      await host.sleep()
      const { starts } = host
      await host.pass(130)
      return host.starts === starts
    })
  })

  it('by direct connections', async () => {
    const host = new Host()
    host.isShared = true
    const { RTCPeerConnection } = new FakeNetwork()
    const clients = [host.client('ann'), host.client('ben')] as const
    const direct = clients.map((client) => connectPages(client, { RTCPeerConnection }))
    const docs = await pair(host, clients)
    await until(() => direct.every(({ status }) => status.pages.length === 1))
    await expectSeamless(host, docs)
    const late = host.client('dan')
    direct.push(connectPages(late, { RTCPeerConnection }))
    await join(late)
    await until(() => direct.every(({ status }) => status.pages.length === 2))
  })
})

it('delivers the event that wakes the server to a client that resumes later', async () => {
  const host = new Host()
  host.isShared = true
  const [ann, ben] = await pair(host)
  const events: unknown[] = []
  documentEvents(ben).subscribe(({ data }) => events.push(data))
  await host.sleep()
  host.wires[1]!.up.isHeld = true
  const sent = documentEvents(ann).send('hello')
  await host.pass(1)
  host.wires[1]!.up.release()
  expect(await sent).toBe(true)
  await host.sleep()
  expect(events).toEqual(['hello'])
})

it('does not park a client between `hello` and `subscribe`, or it would miss the next event', async () => {
  const host = new Host()
  host.isShared = true
  await pair(host)
  await host.sleep()
  const { up, down, frames } = host.wires[1]!
  up.isHeld = true
  await host.awake(() => {})
  while (frames.at(-1)?.[0] !== kinds.hello) await turn()
  down.isHeld = true
  up.release()
  await host.pass(1)
  expect(await host.tryToPark()).toBe(false)
  down.release()
})

it('sends batched presence before `park`', async () => {
  const host = new Host()
  host.isShared = true
  const [ann, ben] = await pair(host)
  await host.pass(1)
  const wire = host.wires[0]!
  wire.up.isHeld = true
  ann.presence.set('moved')
  host.sockets.message(wire, wire.frames.at(-1)!.slice().buffer)
  expect(host.sockets.park()).toBe(true)
  await host.pass(1)
  expect(othersOf(ben)).toBe('moved')
})

it('removes the presence of a client that left while parked', async () => {
  const host = new Host()
  host.isShared = true
  const leaving = host.client('ben')
  const [ann] = await pair(host, [host.client('ann'), leaving])
  await host.sleep()
  await leaving.close()
  await host.pass(8)
  expect(othersOf(ann)).toBe('')
})

it('replaces a parked connection that has died, and the server closes it', async () => {
  const host = new Host()
  host.isShared = true
  await pair(host)
  await host.sleep()
  host.wires[0]!.up.isHeld = true
  await host.pass(75)
  await host.sleep()
  expect(host.wires.map(({ readyState }) => readyState)).toEqual([3, 1, 1])
})

it('does not count keep-alives as activity, even if they cross `park`', async () => {
  const host = new Host()
  host.isShared = true
  await pair(host)
  const { lastActiveMs } = host.sockets
  await host.pass(50)
  expect(host.sockets.lastActiveMs).toBe(lastActiveMs)
  const { up, frames } = host.wires[0]!
  up.isHeld = true
  frames.length = 0
  await host.pass(20)
  await until(() => host.tryToPark())
  up.release()
  await host.pass(60)
  expect([host.starts, frames.map(([kind]) => kind).sort()]).toEqual([1, [kinds.presence, kinds.ping]])
})

it('resumes with a fresh token, and refuses a revoked one', async () => {
  const host = new Host()
  host.isShared = true
  let token = 'ann+old'
  const ben = host.client('ben')
  const [anns, bens] = await pair(host, [host.client('ann', { auth: async () => token }), ben])
  await host.sleep()
  host.revoked.add(token).add('ben')
  token = 'ann+new'
  type(anns, 'secret')
  await anns.saved()
  await until(() => ben.status.lastError?.code === 'CLIENT_UNAUTHENTICATED')
  expect([bodyOf(bens), host.wires[1]!.readyState]).toEqual(['..', 1])
})

it('sends no edit as another user who signed in while parked', async () => {
  const host = new Host()
  host.isShared = true
  let token = 'ann'
  const [ann, ben] = await pair(host, [host.client('ann', { auth: async () => token }), host.client('ben')])
  await host.sleep()
  token = 'cat'
  type(ann, 'by ann')
  await host.pass(10)
  expect([bodyOf(ben), host.wires.length > 2]).toEqual(['..', true])
})

it.each(['expired', 'too large', 'lost in a restart'])('reconnects if the saved request is %s', async (reason) => {
  const host = new Host()
  host.isShared = true
  if (reason === 'too large') host.cookie = 'x'.repeat(3_000)
  const doc = await join(host.client('ann'))
  await host.sleep()
  if (reason === 'expired') host.revoked.add(host.cookie)
  if (reason === 'lost in a restart') host.wires[0]!.serializeAttachment(null)
  host.cookie = 'fresh'
  type(doc, 'x')
  await host.pass(2)
  await doc.saved()
  expect(host.wires).toHaveLength(2)
})

it('stops sending to a client that does not read, and continues when it does', async () => {
  const host = new Host()
  host.isShared = true
  const [ann, ben] = [host.client('ann'), host.client('ben')]
  const docs: (readonly [Note, Note])[] = []
  for (const id of 'abcd') docs.push([await join(ann, id), await join(ben, id)])
  const wire = host.wires[1]!
  wire.down.isHeld = true
  for (const [doc] of docs) doc.change(({ title }) => title.set(randomBytes(500_000).toString('base64')))
  await Promise.all(docs.map(([doc]) => doc.saved()))
  await host.pass(1)
  expect(wire.sentBytes).toBeLessThan(1_500_000)
  expect(await host.tryToPark()).toBe(false)
  wire.down.release()
  await until(() => docs.every(([anns, bens]) => anns.toJSON().title === bens.toJSON().title))
})

const seeds = Array.from({ length: process.env.JOINERY_SOAK ? 40 : 2 }, (_, index) => index + 1)

it.each(seeds)('loses and repeats nothing that crosses `park` or `wake`, seed %i', async (seed) => {
  const host = new Host(seed)
  host.isShared = true
  const [openTab, ben] = [tabsOf(host), host.client('ben')]
  const docs = [await join(openTab()), await join(ben), await join(openTab(), 'other'), await join(ben, 'other')]
  await host.sleep()
  const flicker = flickerOf(docs)
  const { below } = host.random
  const [sent, heard]: [Promise<boolean>[], unknown[]] = [[], []]
  for (const doc of docs) documentEvents(doc).subscribe(({ data }) => heard.push(data))
  let length = 4
  for (let step = 0; step < 100; step += 1) {
    const [doc, action] = [docs[below(4)]!, below(3)]
    if (action === 0) type(doc, `${length++ % 10}`)
    else if (action === 1) doc.presence.set(step)
    else sent.push(documentEvents(doc).send(step))
    for (let turns = below(4); turns > 0; turns -= 1) await turn()
    if (below(2) === 0 && (await host.tryToPark()) && below(2) === 0) host.evict()
    for (let turns = below(20); turns > 0; turns -= 1) await turn()
  }
  await host.pass(8)
  expect(await Promise.all(sent)).not.toContain(false)
  for (const [index, doc] of docs.entries()) {
    const other = docs[index ^ 1]!
    expect([bodyOf(doc), othersOf(doc), doc.status.pending]).toEqual([bodyOf(other), `${other.presence.state}`, 0])
  }
  expect(docs.map(bodyOf).join('')).toHaveLength(2 * length)
  expect([flicker, host.wires.length, new Set(heard).size]).toEqual([[], 3, heard.length])
  expect(heard).toHaveLength(sent.length)
  expect(host.starts).toBeGreaterThan(2)
})
