/** Lists after a restart, and with several servers on one store. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Client, collection } from '@joinery/client'
import { defineSchema, lww } from '@joinery/core'
import { postgresStore } from '@joinery/storage/postgres'
import { sqliteStore } from '@joinery/storage/sqlite'
import type { Store } from '@joinery/sync'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import type { PeopleServer } from './people.ts'
import { startTeam } from './team.ts'

const schema = defineSchema({ title: lww<string>(), size: lww<number>() })
const find = (client: Client) => collection(client, 'card/', { schema, fields: ['title'] }).find()
const titles = ({ items }: ReturnType<typeof find>) => items.map(({ fields }) => fields.title)

let postgres: Database
const folder = mkdtempSync(join(tmpdir(), 'lists-'))
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(async () => {
  rmSync(folder, { recursive: true })
  await postgres.remove()
})

const write = (at: PeopleServer, id: string, field: string, set: string | number) =>
  at.call('backend', 'POST', `docs/${id}/ops`, { type: 'doc', ops: [{ path: [field], of: 'lww', set }] })

async function startShared(): Promise<PeopleServer> {
  const store = await postgresStore({ url: postgres.url })
  onTestFinished(() => store.close())
  return startTeam({ store })
}

/** The store, and how often the content of a document was read from it. */
function counted(store: Store): { readonly store: Store; reads: number } {
  const counter = { store, reads: 0 }
  counter.store = new Proxy(store, {
    get(target, name) {
      if (name === 'snapshot' || name === 'log') counter.reads += 1
      const value: unknown = Reflect.get(target, name, target)
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
  return counter
}

test.each([
  ['SQLite', () => sqliteStore({ path: join(folder, 'lists.db') })],
  ['PostgreSQL', () => postgresStore({ url: postgres.url })],
])(
  '%s: a list is there after a restart without loading documents',
  async (_, open) => {
    const ids = Array.from({ length: 20 }, (_each, i) => `card%2F${10 + i}`)
    const stored = await open()
    const first = await startTeam({ store: stored })
    for (const id of ids.slice(0, 10)) await write(first, id, 'title', id)
    const list = find(first.client('anna'))
    await list.loaded
    for (const id of ids.slice(10)) await write(first, id, 'title', id)
    await write(first, ids[0] as string, 'title', 'changed')
    await write(first, ids[1] as string, 'size', 3)
    await expect.poll(() => titles(list)).toEqual(['changed', ...ids.slice(1)])
    const before = titles(list)
    await first.sync.close()
    await stored.close()

    const counter = counted(await open())
    onTestFinished(() => counter.store.close())
    const second = await startTeam({ store: counter.store })
    const again = find(second.client('ben'))
    await again.loaded
    expect(titles(again)).toEqual(before)
    expect(counter.reads).toBe(0)
  },
  60_000,
)

test('an edit through a server that does not know of the list is in it', async () => {
  const [here, there] = [await startShared(), await startShared()]
  for (const id of ['card%2Fx', 'card%2Fy']) await write(there, id, 'title', 'old')
  const list = find(here.client('anna'))
  await list.loaded
  const old = titles(list).length
  await write(there, 'card%2Fx', 'title', 'new')
  await expect.poll(() => titles(list).slice(-2)).toEqual(['new', 'old'])
  await write(there, 'card%2Fz', 'title', 'added')
  await expect.poll(() => titles(list).slice(old)).toEqual(['added'])
  await write(here, 'card%2Fx', 'title', 'newer')
  await write(there, 'card%2Fx', 'title', 'newest')
  await expect.poll(() => titles(list)[old - 2]).toBe('newest')
  await there.call('backend', 'DELETE', 'docs/card%2Fx')
  await expect.poll(() => titles(list).slice(-2)).toEqual(['old', 'added'])
})

test('nothing that lists showed of a document remains after its deletion', async () => {
  const path = join(folder, 'deleted.db')
  const store = await sqliteStore({ path })
  const at = await startTeam({ store })
  const list = find(at.client('anna'))
  await list.loaded
  await write(at, 'card%2Fsecret', 'title', 'Surprise party')
  await expect.poll(() => titles(list)).toEqual(['Surprise party'])
  const attributes = async () => (await store.head({ tenant: 'acme', id: 'card/secret' }))?.attributes
  expect(await attributes()).toContain('Surprise party')
  await at.call('backend', 'DELETE', 'docs/card%2Fsecret')
  expect(await attributes()).not.toContain('Surprise party')
  await at.sync.close()
  await store.close()
})
