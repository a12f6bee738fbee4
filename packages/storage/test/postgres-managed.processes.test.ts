/** What managed databases do: they fail over, become read-only, and withhold functions. */
import { type PostgresServer, startPostgres } from '@joinery/test-servers'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { closedAddress } from '../../../scripts/vitest/closed-port.ts'
import { discardIdentity } from '../src/drivers.ts'
import { openFileStore, parseFilesUrl } from '../src/files.ts'
import { urlPerHost } from '../src/postgres/hosts.ts'
import { type PostgresStoreOptions, postgresStore } from '../src/postgres.ts'
import { formatStoreUrl, parseStoreUrl } from '../src/url.ts'
import { sql } from './postgres-helpers.ts'
import { doc, write } from './store-helpers.ts'

const shared = await startPostgres()
afterAll(() => shared.remove())

async function open(url: string, options: Partial<PostgresStoreOptions> = {}) {
  const store = await postgresStore({ url, limits: { reconnectWaitMs: 10 }, ...options })
  onTestFinished(() => store.close())
  return store
}

async function started(starting: Promise<PostgresServer>): Promise<PostgresServer> {
  const server = await starting
  onTestFinished(() => server.remove())
  return server
}

/** A database on the shared server, whose owner has no special rights. */
async function ownDatabase(name: string) {
  await sql(shared.url, `CREATE ROLE ${name} LOGIN`)
  await sql(shared.url, `CREATE DATABASE ${name} OWNER ${name}`)
  const admin = Object.assign(new URL(shared.url), { pathname: name }).href
  return { admin, url: Object.assign(new URL(admin), { username: name }).href }
}

const hostOf = ({ url }: { readonly url: string }): string => new URL(url).host
const listing = (...servers: { readonly url: string }[]) => `postgres://postgres@${servers.map(hostOf).join()}/postgres`

describe('a failover to a replica that lags', () => {
  /** The replica has version 1, and the primary version 2. */
  async function lagging(options: Partial<PostgresStoreOptions> = {}) {
    const primary = await started(startPostgres())
    const first = await postgresStore({ url: primary.url })
    await write(first, 1)
    await first.close()
    const replica = await started(primary.startReplica())
    const url = listing(replica, primary)
    const store = await open(url, options)
    await write(store, 1)
    const failOver = async () => {
      await primary.crash()
      await sql(replica.url, 'SELECT pg_promote()')
    }
    return { primary, replica, url, store, failOver }
  }

  test('loses a store that nobody uses, and gives the next one a new id that survives a checkpoint', async () => {
    const { replica, url, store, failOver } = await lagging()
    await failOver()
    expect(await store.lost).toMatchObject({ code: 'STORE_LOCKED' })
    const next = await postgresStore({ url })
    expect(next.identity.storeId).not.toBe(store.identity.storeId)
    expect((await next.head(doc))?.version).toBe(1)
    await next.close()
    await sql(replica.url, 'CHECKPOINT')
    expect((await open(url)).identity).toEqual({ ...next.identity, continuous: true })
  })

  test('is noticed by a read that reaches the new primary first', async () => {
    const { store, failOver } = await lagging({ limits: { reconnectWaitMs: 600_000 } })
    await failOver()
    await expect(store.head(doc)).rejects.toMatchObject({ code: 'STORE_LOCKED' })
    expect(await store.lost).toMatchObject({ code: 'STORE_LOCKED' })
  })

  test('moves a file store to the new primary', async () => {
    const { url, failOver } = await lagging()
    const files = await openFileStore(parseFilesUrl(url))
    onTestFinished(() => files.close())
    await files.prepare?.()
    await failOver()
    await files.write('a/b', Uint8Array.of(1))
    expect([...((await files.read('a/b')) ?? [])]).toEqual([1])
  })

  test('has not happened yet: readers prefer the primary, and writers need it', async () => {
    const { primary, replica, url } = await lagging()
    const versionAt = async (at: string) => (await (await open(at, { readOnly: true })).head(doc))?.version
    expect(await versionAt(url)).toBe(2)
    expect(await versionAt(`${url}?target_session_attrs=read-write`)).toBe(2)
    expect(await versionAt(replica.url)).toBe(1)
    for (const target of ['standby', 'prefer-standby', 'read-only']) {
      expect(await versionAt(`${listing(primary, replica)}?target_session_attrs=${target}`)).toBe(1)
    }
    await expect(open(replica.url)).rejects.toThrow('is a replica')
    await expect(open(`${url}?target_session_attrs=standby`)).rejects.toThrow('target_session_attrs=standby')
    await primary.stop()
    expect(await versionAt(url)).toBe(1)
    await expect(open(url)).rejects.toThrow(`${hostOf(replica)}: the PostgreSQL server is a replica`)
  })
})

test('a store that only reads is lost when another process gives the data a new id', async () => {
  const { url } = await ownDatabase('renamed')
  const store = await open(url, { limits: { listenCheckMs: 10 } })
  await discardIdentity(parseStoreUrl(url))
  await open(url)
  expect(await store.lost).toMatchObject({ code: 'STORE_LOCKED' })
})

describe('a list of hosts', () => {
  test('passes over one that is down', async () => {
    const store = await open(listing({ url: `postgres://${closedAddress}` }, shared))
    await write(store, 1)
    expect((await store.head(doc))?.version).toBe(1)
  })

  test('is shown without the password', () => {
    const url = parseStoreUrl('postgres://u:hunter2@a:5432,[::1]:5433,c/d?schema=s&target_session_attrs=primary')
    expect(formatStoreUrl(url)).toBe('postgres://u@a:5432,[::1]:5433,c/d?schema=s')
    expect(url).toMatchObject({ address: 'postgres://u:hunter2@a:5432,[::1]:5433,c/d?target_session_attrs=primary' })
    expect(() => parseStoreUrl('postgres://a,b:port/d')).toThrow('invalid PostgreSQL URL')
  })

  test.each([
    ['postgres:///d?host=a,b&port=1,2', {}, ['?host=a&port=1', '?host=b&port=2']],
    ['postgres:///d', { PGHOST: 'a,b', PGPORT: '7' }, ['?host=a&port=7', '?host=b&port=7']],
  ])('may be a parameter or a variable: %s %j', (url, variables, queries) => {
    expect(urlPerHost(url, variables)).toEqual(queries.map((query) => `postgres:///d${query}`))
  })

  test('with an unknown target_session_attrs is refused', async () => {
    await expect(open(`${shared.url}?target_session_attrs=master`)).rejects.toMatchObject({ code: 'STORE_ARGUMENT' })
  })
})

describe('a read-only database', () => {
  async function setReadOnly(name: string, value: 'on' | 'off'): Promise<void> {
    await sql(shared.url, `ALTER DATABASE ${name} SET default_transaction_read_only = ${value}`)
  }

  test('takes writes again as soon as it is writable', async () => {
    const { url } = await ownDatabase('paused')
    const store = await open(url)
    await setReadOnly('paused', 'on')
    await expect(write(store, 1)).rejects.toMatchObject({ code: 'STORE_IO', cause: { code: '25006' } })
    await setReadOnly('paused', 'off')
    await write(store, 1)
    expect((await store.head(doc))?.version).toBe(1)
  })

  test('opens for reading only, and says so to a writer', async () => {
    const { url } = await ownDatabase('frozen')
    const store = await open(url)
    await write(store, 1)
    await setReadOnly('frozen', 'on')
    await expect(open(url)).rejects.toMatchObject({ advice: expect.stringContaining('Make the database writable') })
    const reader = await open(url, { readOnly: true })
    expect(reader.identity.storeId).toBe(store.identity.storeId)
    expect(await reader.log(doc, { after: 0, limit: 9 })).toEqual(await store.log(doc, { after: 0, limit: 9 }))
    await expect(write(reader, 1)).rejects.toMatchObject({ code: 'STORE_ARGUMENT' })
    await expect(open(url, { readOnly: true, schema: 'absent' })).rejects.toThrow('has no store in schema')
  })
})

test('a database that withholds the functions of the write-ahead log, as Aurora does, keeps its store id', async () => {
  const { admin, url } = await ownDatabase('aurora')
  const before = await postgresStore({ url })
  await before.close()
  const [{ timeline } = { timeline: '' }] = await sql<{ timeline: string }>(
    admin,
    'SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8) AS timeline',
  )
  expect(await sql(admin, "SELECT split_part(place, '/', 2) AS timeline FROM joinery.store")).toEqual([{ timeline }])
  const withheld = await sql<{ name: string }>(
    admin,
    "SELECT oid::regprocedure::text AS name FROM pg_proc WHERE proname ~ '^pg_(current_wal|last_wal|walfile)'",
  )
  await sql(admin, `REVOKE EXECUTE ON FUNCTION ${withheld.map(({ name }) => name).join()} FROM PUBLIC`)
  await expect(sql(url, 'SELECT pg_current_wal_lsn()')).rejects.toThrow('permission denied')
  const store = await open(url)
  await write(store, 1)
  expect(store.identity).toEqual({ ...before.identity, continuous: true })
})
