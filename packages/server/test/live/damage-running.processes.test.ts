// Release test: starts many processes.
/** Damage to a PostgreSQL store while two servers use it. */
import { randomUUID } from 'node:crypto'
import { postgresStore } from '@joinery/storage/postgres'
import { type Store, StoreError } from '@joinery/sync'
import { createDatabase } from '@joinery/test-servers'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { sql } from '../../../storage/test/postgres-helpers.ts'
import { overriding } from '../../src/documents/watched-store.ts'
import { acceptLoss, type Finding, verifyStore } from '../../src/recovery/verify.ts'
import { type PeopleServer, startPeople } from './people.ts'

const postgres = await createDatabase()
afterAll(() => postgres.remove())

function newDatabase() {
  const schema = `s${randomUUID().replaceAll('-', '')}`
  const open = async () => {
    const store = await postgresStore({ url: postgres.url, schema })
    onTestFinished(() => store.close())
    return store
  }
  const run = (statement: string) => sql(postgres.url, `SET session_replication_role = replica; ${statement}`)
  return {
    start: async (methods: (store: Store) => Partial<Store> = () => ({})) => {
      const store = await open()
      return startPeople({ store: overriding(store, methods(store)) })
    },
    flip: (table: string, column: string, where: string, at = `length(${column}) - 1`) =>
      run(
        `UPDATE ${schema}.${table} SET ${column} = set_byte(${column}, ${at}, get_byte(${column}, ${at}) # 1) WHERE ${where}`,
      ),
    async verify(repairs = false): Promise<Finding[]> {
      const store = await open()
      const findings: Finding[] = []
      const repair = repairs ? (key: { tenant: string; id: string }) => acceptLoss(store, key, Date.now()) : undefined
      await verifyStore(store, { scope: {}, extracts: false, repair, onFinding: (found) => void findings.push(found) })
      await store.close()
      return findings
    },
  }
}

const add = (server: PeopleServer, elem: string, who = 'backend') =>
  server.call(who, 'POST', 'docs/set/ops', { type: 'orset', ops: [{ type: 'add', elem }] })

async function read(server: PeopleServer, who = 'backend', id = 'set'): Promise<string | number> {
  const { status, json } = await server.call(who, 'GET', `docs/${id}`)
  return status === 200 ? [...json.value].sort().join('') : status
}

const setRule = (server: PeopleServer, who: string, role: string) =>
  server.call('backend', 'PUT', 'access/rules', { documents: '*', who, role })

const hasRepaired = (server: PeopleServer) => server.logged.join().includes('was repaired')

/** Only the memory of the server has the second change. */
async function damagedChange(methods?: (store: Store) => Partial<Store>) {
  const database = newDatabase()
  const server = await database.start(methods)
  for (const elem of 'abcde') await add(server, elem)
  await database.flip('log', 'change', 'version = 2')
  return { database, server }
}

test('a write that meets damage does not discard the copy in memory', async () => {
  const { database, server } = await damagedChange()
  expect((await add(server, 'f')).status).toBe(503)
  expect(await read(server)).toBe('abcde')
  expect(await read(await database.start())).toBe('abcde')
})

test('a server that could not store its copy tries again before it stops', async () => {
  let isFailing = false
  const { database, server } = await damagedChange((store) => ({
    commit: (commit) => (isFailing ? Promise.reject(new StoreError('STORE_IO', 'no disk')) : store.commit(commit)),
  }))
  isFailing = true
  await add(server, 'f')
  await expect.poll(() => server.logged.join()).toContain('could not be examined')
  isFailing = false
  await server.sync.close()
  expect(await read(await database.start())).toBe('abcde')
})

test('a server that meets damage gets the document from the memory of another', async () => {
  const { database } = await damagedChange()
  const other = await database.start()
  await expect.poll(() => read(other)).toBe('abcde')
})

test.each([
  { damaged: '2', value: 'abcdefg' },
  { damaged: '2, 7', value: 'abcdef' },
])('a copy that is behind still counts (versions $damaged are damaged)', async ({ damaged, value }) => {
  const database = newDatabase()
  const [writer, behind] = [await database.start(), await database.start(() => ({ watch: () => () => {} }))]
  for (const elem of 'abcde') await add(writer, elem)
  expect(await read(behind)).toBe('abcde')
  for (const elem of 'fg') await add(writer, elem)
  await writer.sync.close()
  await database.flip('log', 'change', `version IN (${damaged})`)
  expect((await add(behind, 'h')).status).toBe(503)
  await behind.sync.close()
  await database.verify(true)
  expect(await read(await database.start())).toBe(value)
})

test.each([false, true])('verify makes a running server repair from memory (--repair: %s)', async (repairs) => {
  const { database, server } = await damagedChange()
  expect(await database.verify(repairs)).toMatchObject([{ lost: repairs ? 'nothing' : 'changes' }])
  await expect.poll(() => hasRepaired(server)).toBe(true)
  expect(await read(await database.start())).toBe('abcde')
})

test('rules do not count in a document whose head was damaged, until it is reopened', async () => {
  const database = newDatabase()
  const before = await database.start()
  await setRule(before, 'user:eve', 'reader')
  await add(before, 'a')
  await database.flip('documents', 'attributes', 'true')
  const server = await database.start()
  await expect.poll(() => read(server)).toBe('a')
  expect(await read(server, 'eve')).toBe(403)
  await expect.poll(() => read(before, 'eve')).toBe(403)
  const closed = async () => (await server.call('backend', 'GET', 'access/closed')).json.documents
  expect(await closed()).toMatchObject([{ id: 'set' }])
  await server.call('backend', 'DELETE', 'docs/set/access/rules')
  expect([await read(server, 'eve'), await closed()]).toEqual(['a', []])
})

async function withSettings() {
  const database = newDatabase()
  const server = await database.start()
  await setRule(server, 'user:ann', 'writer')
  for (const who of ['backend', 'other:backend']) await add(server, 'a', who)
  await server.call('backend', 'PUT', 'docs/set/access/user:ben', { role: 'writer' })
  await server.sync.close()
  return database
}

test.each(['rules-changed', 'own/server/actor%'])('a damaged %s changes nothing', async (name) => {
  const database = await withSettings()
  await database.flip('host_values', 'value', `name LIKE '${name}'`)
  expect(await database.verify()).toHaveLength(1)
  const server = await database.start()
  expect([await read(server, 'ann'), await read(server, 'eve')]).toEqual(['a', 403])
  await database.verify(true)
  expect(await database.verify()).toEqual([])
})

test.each(['value', 'name'])('rules with a damaged %s let nobody in until they are set again', async (column) => {
  const database = await withSettings()
  await database.flip('host_values', column, `name = 'rules/acme'`)
  const server = await database.start()
  expect(server.logged.join()).toContain('a stored value is damaged')
  expect([await read(server, 'ann'), await read(server, 'eve', 'absent')]).toEqual([403, 403])
  // A lost rule may have restricted fields.
  expect([await read(server, 'ben'), (await add(server, 'b', 'ben')).status]).toEqual(['a', 403])
  expect(await read(server, 'other:eve', 'absent')).toBe(column === 'name' ? 403 : 404)

  // A row with another name is also missing under its own.
  const names = column === 'name' ? ['rules/acmd', 'rules/acme'] : ['rules/acme']
  expect(await database.verify(true)).toMatchObject(names.map((id) => ({ record: { id }, isRepaired: true })))
  expect(await database.verify()).toEqual([])
  await expect.poll(async () => (await add(server, 'b', 'ben')).status).toBe(200)
  expect(await read(server, 'eve', 'absent')).toBe(403)
  await setRule(server, 'user:ann', 'reader')
  expect(await read(server, 'ann')).toBe('ab')
})
