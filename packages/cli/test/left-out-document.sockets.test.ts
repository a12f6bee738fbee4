// Release test: takes over ten seconds.
/** A document that the backup of a damaged store left out has lost its grants, and its files are still there. */
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import type { Client } from '@joinery/client'
import { defineSchema, lww } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { type PeopleServer, startPeople } from '../../server/test/live/people.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const schema = defineSchema({ note: lww<string>() })
const OF_PLAN = `document = (SELECT document FROM documents WHERE CAST(id AS TEXT) = 'plan')`
const hash = createHash('sha256').update('secret').digest('hex')

const askForFile = ({ url }: PeopleServer, who: string, init: RequestInit = {}) =>
  fetch(`${url}/v1/docs/plan/files/${hash}`, {
    ...init,
    headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': who, 'X-API-Key': who },
  })

test.each([
  ['backup, restore'],
  ['backup, restore, backup, restore'],
  ['export, import'],
  ['backup --no-files, restore'],
  ['backup --no-files, import'],
])('a former owner’s copy exposes no later file after %s', async (commands) => {
  const directory = temporaryDirectory()
  const storeOf = (n: number) => `sqlite:${join(directory, `${n}`)}`
  // Files that the archive lacks stay where they are.
  const place = commands.includes('--no-files') && { files: `folder:${join(directory, 'files')}` }
  const optionsOf = (n: number) => ({ store: storeOf(n), ...place })
  const medium = memoryMedium()
  const onDevice = (server: PeopleServer) => {
    const storage = memoryStore({ medium })
    const client = server.client('cat', { storage })
    return { doc: client.open('plan', schema), close: () => client.close().then(() => storage.close()) }
  }
  const first = await startPeople(optionsOf(0))
  const cat = onDevice(first)
  await cat.doc.loaded
  cat.doc.change(({ note }) => note.set('harmless'))
  await cat.doc.saved()
  await cat.close()
  await first.call('cat', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  await first.call('ann', 'DELETE', 'docs/plan/access/user:cat')
  expect((await askForFile(first, 'ann', { method: 'PUT', body: 'secret' })).ok).toBe(true)
  await first.call('ann', 'PUT', 'docs/other', { type: 'lww', value: 1 })
  await first.sync.close()
  const database = new DatabaseSync(join(directory, '0'))
  database.exec(`UPDATE log SET checksum = checksum + 1 WHERE ${OF_PLAN}`)
  database.close()

  let copies = 0
  for (const [command = '', ...flags] of commands.split(', ').map((line) => line.split(' '))) {
    const file = join(directory, `archive-${copies}`)
    if (command === 'restore' || command === 'import') copies += 1
    await joineryHere([command, file, '--store', storeOf(copies), ...flags])
  }
  const second = await startPeople(optionsOf(copies))
  onDevice(second)
  await expect.poll(async () => (await second.call('backend', 'GET', 'docs/plan')).status).toBe(200)
  for (const who of ['cat', 'bob']) expect((await askForFile(second, who)).status).toBe(403)
  await second.call('backend', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  expect(await (await askForFile(second, 'ann')).text()).toBe('secret')
  await second.sync.close()
})

/** `plan` is Ben's in the backup `early` and at his last visit. Then it becomes Ann's, and its head is harmed. */
async function leaveOutUnnamed(harm: string) {
  const directory = temporaryDirectory()
  const storeOf = (name: string) => `sqlite:${join(directory, name)}`
  const run = (command: string, file: string, store: string, ...flags: string[]) =>
    joineryHere([command, join(directory, `${file}.backup`), '--store', storeOf(store), ...flags])
  const medium = memoryMedium()
  const first = await startPeople({ store: storeOf('first') })
  const storage = memoryStore({ medium })
  const ben = first.client('ben', { storage })
  await writeNote(ben, 'plan')
  await ben.close().then(() => storage.close())
  await first.call('ben', 'PUT', 'docs/other', { type: 'lww', value: 1 })
  await first.sync.close()
  await run('backup', 'early', 'first')
  const second = await startPeople({ store: storeOf('first') })
  await second.call('ben', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  await second.call('ann', 'DELETE', 'docs/plan/access/user:ben')
  await second.sync.close()
  const database = new DatabaseSync(join(directory, 'first'))
  database.exec(`PRAGMA foreign_keys = OFF; ${harm} WHERE CAST(id AS TEXT) = 'plan'`)
  database.close()
  expect((await run('backup', 'damaged', 'first')).code).toBe(3)
  return { run, storeOf, medium }
}

async function writeNote(client: Client, id: string): Promise<void> {
  const doc = client.open(id, schema)
  await doc.loaded
  doc.change(({ note }) => note.set('harmless'))
  await doc.saved()
}

async function statusForBen(store: string, id: string): Promise<number> {
  const server = await startPeople({ store })
  return (await server.call('ben', 'GET', `docs/${id}`).finally(() => server.sync.close())).status
}

const DELETE_HEAD = 'DELETE FROM documents'

test.each([
  [DELETE_HEAD, 'restore'],
  [DELETE_HEAD, 'import'],
  [`UPDATE documents SET id = CAST('plam' AS BLOB)`, 'restore'],
  [`INSERT INTO tenants (tenant, name) VALUES (9, CAST('acmf' AS BLOB)); UPDATE documents SET tenant = 9`, 'restore'],
])('an earlier backup brings a document of unknown name back closed: %s, %s', async (harm, command) => {
  const { run, storeOf } = await leaveOutUnnamed(harm)
  await run(command, 'damaged', 'restored')
  await run('backup', 'later', 'restored')
  await run(command, 'later', 'again')
  for (const store of ['restored', 'again']) {
    const { stderr } = await run('import', 'early', store, '--existing', 'skip')
    expect(stderr).toMatch(/"plan" of tenant "acme" is closed to everybody, because .* unidentified document/)
    expect(await statusForBen(storeOf(store), 'plan')).toBe(403)
    expect(await statusForBen(storeOf(store), 'other')).toBe(200)
  }
})

test('a device brings a document of unknown name back closed, and begins new ones as usual', async () => {
  const { run, storeOf, medium } = await leaveOutUnnamed(DELETE_HEAD)
  expect((await run('restore', 'damaged', 'restored')).stderr).toContain('Until you run joinery forget-left-out')
  const server = await startPeople({ store: storeOf('restored') })
  const ben = server.client('ben', { storage: memoryStore({ medium }) })
  ben.open('plan', schema)
  await expect.poll(async () => (await server.call('backend', 'GET', 'docs/plan')).status).toBe(200)
  expect((await server.call('ben', 'GET', 'docs/plan')).status).toBe(403)
  await writeNote(ben, 'new')

  const draft = server.client('cat').open('draft', schema)
  await draft.ready
  draft.change(({ note }) => note.set('before the server has answered'))
  await draft.saved()
  for (const [who, id] of Object.entries({ ben: 'new', cat: 'draft' }))
    expect((await server.call(who, 'GET', `docs/${id}`)).status).toBe(200)
  await server.sync.close()
})

test('forget-left-out ends the closing', async () => {
  const { run, storeOf } = await leaveOutUnnamed(DELETE_HEAD)
  await run('restore', 'damaged', 'restored', '--as-of-backup')
  const forget = async () => (await joineryHere(['forget-left-out', '--store', storeOf('restored'), '--json'])).stdout
  expect([await forget(), await forget()].map((line) => JSON.parse(line).wasMarked)).toEqual([true, false])
  await run('import', 'early', 'restored', '--existing', 'skip')
  expect(await statusForBen(storeOf('restored'), 'plan')).toBe(200)
})
