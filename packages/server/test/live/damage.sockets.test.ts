/** A server whose store was damaged while it was stopped, and real clients. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Doc, defineSchema, lww, openChange, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import { sqliteStore } from '@joinery/storage/sqlite'
import { expect, onTestFinished, test } from 'vitest'
import { Arrivals } from '../../src/documents/arrivals.ts'
import { checkAuthor } from '../../src/documents/author.ts'
import { successorOf } from '../../src/documents/successor.ts'
import { acceptLoss } from '../../src/recovery/verify.ts'
import { type PeopleServer, startPeople } from './people.ts'

const schema = defineSchema({ note: text(), lost: lww<boolean>() })

type Server = PeopleServer & { readonly stop: () => Promise<void> }

function newDisk() {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-damage-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  const path = join(directory, 'store')
  return {
    has: (part: string) => readFileSync(path, 'latin1').includes(part),
    async start(): Promise<Server> {
      const store = await sqliteStore({ path })
      onTestFinished(() => store.close())
      const server = await startPeople({ store, sessionLimits: { retryAfterMs: 20 } })
      return { ...server, stop: () => server.sync.close().then(() => store.close()) }
    },
    /** What `joinery verify --repair` does while no server runs. */
    async repair(): Promise<void> {
      const store = await sqliteStore({ path })
      expect(await acceptLoss(store, { tenant: 'acme', id: 'bill' }, Date.now())).toBe(true)
      await store.close()
    },
    /** Returns a function that puts the present file back. */
    backUp(): () => void {
      const content = readFileSync(path)
      return () => writeFileSync(path, content)
    },
    /** In place, so that the store keeps its identity. */
    damage(from: string, to: string): void {
      const content = readFileSync(path, 'latin1')
      expect(content).toContain(from)
      writeFileSync(path, content.replaceAll(from, to), { encoding: 'latin1', flag: 'r+' })
    },
  }
}

function openOn(server: Server, who: string, medium: MemoryMedium, id = 'bill') {
  const storage = memoryStore({ medium })
  const client = server.client(who, { storage })
  return { doc: client.open(id, schema), close: () => client.close().then(() => storage.close()) }
}

/** Opens a document on a device, adds each text as a change of its own, and closes it. */
async function visit(server: Server, who: string, medium: MemoryMedium, texts: readonly string[], id?: string) {
  const { doc, close } = openOn(server, who, medium, id)
  await doc.ready
  await doc.loaded
  for (const added of texts) {
    doc.change(({ note }) => note.insert(note.length, added))
    await doc.saved()
  }
  await close()
}

const noteAt = async (server: Server, who = 'backend') => (await server.call(who, 'GET', 'docs/bill')).json.value?.note

test('a damaged change is not served, others go on, and its author brings it back', async () => {
  const disk = newDisk()
  const phone = memoryMedium()
  let server = await disk.start()
  await visit(server, 'ann', phone, ['please ', 'pay 100', ' euros'])
  await visit(server, 'ann', phone, ['hello'], 'letter')
  await server.call('ann', 'PUT', 'docs/bill/access/user:ben', { role: 'reader' })
  await server.stop()
  disk.damage('pay 100', 'pay 900')

  server = await disk.start()
  expect(await server.call('backend', 'GET', 'docs/bill')).toMatchObject({
    status: 503,
    json: { code: 'STORE_DAMAGED' },
  })
  expect(server.logged.join()).toContain('damaged or missing: \\"bill\\" of tenant \\"acme\\"')
  expect((await server.call('backend', 'GET', 'docs/letter')).json.value).toEqual({ note: 'hello' })
  expect((await server.call('backend', 'GET', 'docs')).json.documents).toHaveLength(2)
  const { ops } = (await server.call('backend', 'GET', 'ops?since=0')).json
  expect(ops.map(({ id, version }: { id: string; version: number }) => `${id} ${version}`)).toEqual([
    'bill 1',
    'bill 3',
    'letter 1',
    'bill 4',
  ])
  await server.stop()
  expect(disk.has('pay 900'), 'the damaged bytes stay until a device has the document').toBe(true)

  server = await disk.start()
  const newcomer = openOn(server, 'ben', memoryMedium())
  const { doc } = openOn(server, 'ann', phone)
  await doc.ready
  doc.change(({ note }) => note.insert(note.length, '!'))
  await doc.saved()
  expect(await noteAt(server)).toBe('please pay 100 euros!')
  await expect.poll(() => `${newcomer.doc.root.note}`).toBe('please pay 100 euros!')
  await server.stop()
  expect(await noteAt(await disk.start())).toBe('please pay 100 euros!')
})

test('a device that comes after the repair brings back the rest', async () => {
  const disk = newDisk()
  const [phone, laptop] = [memoryMedium(), memoryMedium()]
  let server = await disk.start()
  await visit(server, 'ann', phone, ['start '])
  await server.call('ann', 'PUT', 'docs/bill/access/user:ben', { role: 'owner' })
  await visit(server, 'ann', phone, ['pay 100'])
  await visit(server, 'ben', laptop, [' pay 100'])
  await visit(server, 'ben', laptop, [])
  await server.stop()
  disk.damage('pay 100', 'pay 900')

  server = await disk.start()
  openOn(server, 'ann', phone)
  await expect.poll(() => noteAt(server)).toBe('start pay 100')
  openOn(server, 'ben', laptop)
  await expect.poll(() => noteAt(server)).toBe('start pay 100 pay 100')
})

async function writePrivate(server: Server, phone: MemoryMedium): Promise<void> {
  await visit(server, 'ann', phone, ['pay 100'])
  expect((await server.call('backend', 'PUT', 'docs/bill/access/user:cy', { role: 'reader' })).status).toBeLessThan(300)
  expect((await server.call('ben', 'GET', 'docs/bill')).status).toBe(403)
}

test('the grants of a document survive its repair', async () => {
  const disk = newDisk()
  const phone = memoryMedium()
  let server = await disk.start()
  await writePrivate(server, phone)
  await server.stop()
  disk.damage('pay 100', 'pay 900')
  server = await disk.start()
  openOn(server, 'ann', phone)
  await expect.poll(() => noteAt(server, 'ann')).toBe('pay 100')
  expect((await server.call('ben', 'GET', 'docs/bill')).status).toBe(403)
})

test('a document whose grants are damaged comes back closed', async () => {
  const disk = newDisk()
  let server = await disk.start()
  await writePrivate(server, memoryMedium())
  await server.stop()
  disk.damage('"access":{"user:ann"', '"access":{"user:ben"')
  server = await disk.start()
  expect((await server.call('ben', 'GET', 'docs/bill')).status).toBe(503)
  await expect.poll(() => noteAt(server)).toBe('pay 100')
  for (const who of ['ann', 'ben']) expect((await server.call(who, 'GET', 'docs/bill')).status).toBe(403)
})

test('a back end brings back a document whose grants and content are both damaged', async () => {
  const disk = newDisk()
  const medium = memoryMedium()
  let server = await disk.start()
  await writePrivate(server, memoryMedium())
  await visit(server, 'backend', medium, [])
  await server.stop()
  disk.damage('"access":{"user:ann"', '"access":{"user:ben"')
  disk.damage('pay 100', 'pay 900')
  server = await disk.start()
  openOn(server, 'backend', medium)
  await expect.poll(() => noteAt(server)).toBe('pay 100')
  for (const who of ['ann', 'ben']) expect((await server.call(who, 'GET', 'docs/bill')).status).toBe(403)
})

async function write(server: Server, method: string, path: string, body?: object): Promise<void> {
  expect((await server.call('backend', method, `docs/bill/${path}`, body)).status).toBeLessThan(300)
}

const grant = (server: Server, who: string, role: string) => write(server, 'PUT', `access/user:${who}`, { role })
const setField = (server: Server, name: string) =>
  write(server, 'POST', 'ops', { type: 'doc', ops: [{ path: [name], of: 'lww', set: true }] })

/** Ann's phone has everything. The store has lost its second change, and all that followed. */
async function loseChanges(byServer: (server: Server) => Promise<void>) {
  const [disk, phone] = [newDisk(), memoryMedium()]
  const before = await disk.start()
  await visit(before, 'ann', phone, ['please '])
  await grant(before, 'ann', 'owner')
  await visit(before, 'ann', phone, ['pay 100'])
  await byServer(before)
  await visit(before, 'ann', phone, [' euros'])
  await visit(before, 'ann', phone, ['.'])
  await before.stop()
  disk.damage('pay 100', 'pay 900')
  await disk.repair()
  const server = await disk.start()
  expect(await noteAt(server)).toBe('please ')
  return { disk, phone, server }
}

test.each([false, true])('a device brings back a lost grant without its role (revoked: %s)', async (isRevoked) => {
  const { phone, server } = await loseChanges((before) => grant(before, 'ben', 'writer'))
  if (isRevoked) await write(server, 'DELETE', 'access/user:ben')
  await visit(server, 'ann', phone, ['!'])
  expect(await noteAt(server, 'ann')).toBe('please pay 100 euros.!')
  expect((await server.call('ben', 'GET', 'docs/bill')).status).toBe(403)
})

test.each([false, true])('a device brings back a lost write over HTTP (newer write: %s)', async (hasNewer) => {
  const { disk, phone, server } = await loseChanges((before) => setField(before, 'lost'))
  if (hasNewer) await setField(server, 'newer')
  await visit(server, 'ann', phone, ['!'])
  await server.stop()
  const restarted = await disk.start()
  await setField(restarted, 'last')
  expect((await restarted.call('ann', 'GET', 'docs/bill')).json.value).toEqual({
    note: 'please pay 100 euros.!',
    lost: true,
    last: true,
    ...(hasNewer && { newer: true }),
  })
})

test.each([
  { after: 'a restore has lost a revocation', isRestored: true, status: 403 },
  { after: 'damage to the latest write over HTTP', isRestored: false, status: 200 },
])('a reader gets $status from a document that a device repairs after $after', async ({ isRestored, status }) => {
  const [disk, phone] = [newDisk(), memoryMedium()]
  let server = await disk.start()
  await writePrivate(server, phone)
  await grant(server, 'ben', 'reader')
  await setField(server, 'approved')
  await server.stop()
  const restore = disk.backUp()
  server = await disk.start()
  if (isRestored) await write(server, 'DELETE', 'access/user:ben')
  const { doc, close } = openOn(server, 'ann', phone)
  await expect.poll(() => doc.status.connection).toBe('live')
  await close()
  await server.stop()
  if (isRestored) restore()
  disk.damage('approved', 'rejected')

  server = await disk.start()
  expect((await server.call('ben', 'GET', 'docs/bill')).status).toBe(503)
  openOn(server, 'ann', phone)
  await expect.poll(() => noteAt(server, 'ann')).toBe('pay 100')
  expect((await server.call('ben', 'GET', 'docs/bill')).status).toBe(status)
})

/** The back end adds a tag, in an entry that is then damaged. Returns the repaired server, and each tag's version. */
async function repairTag({ isLate, laterWrites }: { isLate: boolean; laterWrites: readonly string[] }) {
  const [disk, phone] = [newDisk(), memoryMedium()]
  let server = await disk.start()
  const version = async (): Promise<number> => (await server.call('backend', 'GET', 'docs/bill')).json.version
  await writePrivate(server, phone)
  const seen = await version()
  await grant(server, 'ben', 'reader')
  await changeTag(server, 'add', 'urgent', isLate ? { since: seen, branch: 'queue' } : {})
  const versions = [await version()]
  for (const tag of laterWrites) {
    await changeTag(server, 'add', tag)
    versions.push(await version())
  }
  const { doc, close } = openOn(server, 'ann', phone)
  await expect.poll(() => doc.status.connection).toBe('live')
  await close()
  await server.stop()
  disk.damage('urgent', 'urgenz')
  server = await disk.start()
  expect((await server.call('ben', 'GET', 'docs/bill')).status).toBe(503)
  openOn(server, 'ann', phone)
  await expect.poll(() => noteAt(server, 'ann')).toBe('pay 100')
  return { server, versions }
}

const changeTag = (server: Server, type: 'add' | 'remove', elem: string, base?: object) =>
  write(server, 'POST', 'ops', { type: 'doc', ...base, ops: [{ path: ['tags'], of: 'orset', type, elem }] })

test('damage to a request that was applied to an earlier version does not close the document', async () => {
  const { server } = await repairTag({ isLate: true, laterWrites: [] })
  expect((await server.call('ben', 'GET', 'docs/bill')).status).toBe(200)
})

test('a removal takes what its author had seen before a repair, and nothing else', async () => {
  const { server, versions } = await repairTag({ isLate: false, laterWrites: ['seen', 'unseen'] })
  for (const tag of ['urgent', 'seen', 'unseen']) await changeTag(server, 'remove', tag, { since: versions[1] })
  expect((await server.call('ann', 'GET', 'docs/bill')).json.value.tags).toEqual(['unseen'])
})

test('no client writes under the actor that a server takes after a loss', () => {
  const actor = successorOf(newActor('server'), 3)
  const change = new Doc({ schema, actor, incarnation: 'life' }).change(({ note }) =>
    note.insert(0, 'forged'),
  ) as Uint8Array
  const sender = { tenant: 'acme', node: 'server', subject: 'user:eve' }
  expect(() => checkAuthor(openChange(change), sender, new Arrivals())).toThrow('reserved for changes made by a server')
})
