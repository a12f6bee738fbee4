// Release test: starts many processes.

import { readFileSync, writeFileSync } from 'node:fs'
import { startPostgres } from '@joinery/test-servers'
import { Client } from 'pg'
import { afterAll, describe, expect, test } from 'vitest'
import { lockNumber, seatLock } from '../src/postgres/lock-names.ts'
import { migrations } from '../src/postgres/migrations.ts'
import { postgresStore } from '../src/postgres.ts'
import { sql } from './postgres-helpers.ts'
import {
  advance,
  expectAllNoticed,
  expectDamageNoticed,
  expectOutdatedHeadsRefused,
  fill,
  pageHarms,
  pick,
} from './random-damage.ts'
import { change, changesOf, doc } from './store-helpers.ts'

const server = await startPostgres()
afterAll(() => server.remove())
const { url } = server

const inByte = (column: string, at: number) => {
  const place = `${at} % length(${column})`
  return `${column} = set_byte(${column}, ${place}, get_byte(${column}, ${place}) # 4)`
}

/** The columns of each table, by type. A row of `log` or `snapshots` may also get another key, or be lost. */
const COLUMNS = {
  documents: { bytes: ['incarnation', 'attributes'], numbers: ['version', 'snapshot_version', 'compacted_version'] },
  head_checksums: { bytes: [], numbers: ['checksum'] },
  log: { bytes: ['change', 'attributes', 'ends'], numbers: ['document', 'version', 'position', 'movable_checksum'] },
  snapshots: { bytes: ['bytes', 'attributes'], numbers: ['document', 'version', 'checksum'] },
  receipts: { bytes: ['request_hash', 'answer'], numbers: ['expires_at_ms', 'checksum'] },
  host_values: { bytes: ['value'], numbers: ['checksum'] },
}

test('after random damage to rows every read is right or fails', { timeout: 600_000 }, async () => {
  const open = () => postgresStore({ url, schema: 'damaged' })
  const store = await open()
  await fill(store)
  await store.close()
  const tables = Object.keys(COLUMNS) as (keyof typeof COLUMNS)[]
  await sql(
    url,
    `CREATE SCHEMA kept; ${tables.map((name) => `CREATE TABLE kept.${name} AS TABLE damaged.${name};`).join('')}`,
  )
  const putBack = tables.map((name) => `DELETE FROM damaged.${name}; INSERT INTO damaged.${name} TABLE kept.${name};`)
  await expectDamageNoticed({
    rounds: 30,
    intact: open,
    async damage(dice) {
      const name = pick(dice, tables)
      const { bytes, numbers } = COLUMNS[name]
      const table = `damaged.${name}`
      const harms = [
        ...bytes.map((column) => `UPDATE ${table} SET ${inByte(column, dice(100))}`),
        ...numbers.map((column) => `UPDATE ${table} SET ${column} = ${column} + 64`),
        ...(name === 'log' || name === 'snapshots' ? [`DELETE FROM ${table}`] : []),
      ]
      const row = `SELECT ctid FROM ${table} OFFSET ${dice(100)} % (SELECT count(*) FROM ${table}) LIMIT 1`
      const what = `${pick(dice, harms)} WHERE ctid = (${row})`
      // A disk runs no triggers.
      await sql(url, `SET session_replication_role = replica; ${putBack.join('')} ${what}`)
      return { what, open }
    },
  })
})

describe('pages that are valid by themselves', { timeout: 600_000 }, () => {
  /** A store whose files can be replaced: PostgreSQL has only what it has read since it started in its cache. */
  async function twoMoments(schema: string) {
    const open = () => postgresStore({ url, schema })
    const write = async (records: typeof fill) => {
      const store = await open()
      await records(store).finally(() => store.close())
      await sql(url, 'CHECKPOINT')
    }
    await write(fill)
    const tables = await sql<{ name: string; path: string }>(
      url,
      `SELECT relname AS name, current_setting('data_directory') || '/' || pg_relation_filepath(oid) AS path
        FROM pg_class WHERE relnamespace = '${schema}'::regnamespace AND relkind = 'r'`,
    )
    const earlier = tables.map(({ path }) => readFileSync(path))
    await write(advance)
    return { open, files: new Map(tables.map(({ name, path }, i) => [name, { path, earlier: earlier[i]! }])) }
  }

  async function whileStopped(harm: () => void): Promise<void> {
    await server.stop()
    harm()
    await server.start()
  }

  test('whichever page of the records is zeroed or keeps its earlier content, every read is right or fails', async () => {
    // A server cannot tell a lost head or receipt from an absent one.
    const tables = ['host_values', 'host_value_witnesses', 'log', 'snapshots', 'head_checksums', 'documents']
    const cases = tables.flatMap((table) =>
      (table === 'documents' ? ['outdated'] : ['zeroed', 'outdated']).map((how) => ({ table, how })),
    )
    const stores = []
    for (const [i, each] of cases.entries()) stores.push({ ...each, ...(await twoMoments(`pages${i}`)) })
    const intact = await twoMoments('intact')
    await server.stop()
    const harms = stores.map(({ table, how, files, open }) => {
      const { path, earlier } = files.get(table)!
      const all = pageHarms({ earlier, present: readFileSync(path), pageBytes: 8192 })
      expect(all.map(({ what }) => what)).toEqual(['page 0 zeroed', 'page 0 outdated'])
      writeFileSync(path, all.find(({ what }) => what.endsWith(how))!.bytes)
      return async () => ({ what: `${table} ${how}`, open })
    })
    await server.start()
    await expectAllNoticed(intact.open, harms)
  })

  test('a head that is older than its document is damaged, even with the checksum of its time', async () => {
    const { open, files } = await twoMoments('heads')
    await whileStopped(() => {
      for (const table of ['documents', 'head_checksums'])
        writeFileSync(files.get(table)!.path, files.get(table)!.earlier)
    })
    const store = await open()
    await expectOutdatedHeadsRefused(store).finally(() => store.close())
  })

  test('lost values are named, and can be set and removed without harm to others', async () => {
    const { open, files } = await twoMoments('lost')
    await whileStopped(() => writeFileSync(files.get('host_values')!.path, new Uint8Array(8192)))
    const store = await open()
    const lost: string[] = []
    await store.values('', ({ record }) => void lost.push(record.id))
    expect(lost).toEqual(['rules/north', 'rules/south'])
    for (const name of ['a', 'b', 'c', 'rules/north']) await store.setValue(name, name)
    await store.setValue('rules/south', undefined)
    expect((await store.values('')).map(({ value }) => value)).toEqual(['a', 'b', 'c', 'rules/north'])
    await store.close()
  })
})

describe('a store of an earlier release', () => {
  /** Makes a store with one change at migration 1. `more` turns it into that of a later release. */
  async function earlierStore(schema: string, more = ''): Promise<void> {
    await sql(
      url,
      `CREATE SCHEMA ${schema}; SET search_path = ${schema}; ${migrations[0]}
      CREATE TABLE migrations (version integer PRIMARY KEY); INSERT INTO migrations VALUES (1);
      INSERT INTO store VALUES (true, 'id', 'elsewhere'); INSERT INTO seats VALUES (1, 1, 'id');
      INSERT INTO tenants (name, last_position, last_document) VALUES ('${doc.tenant}', 1, 1);
      INSERT INTO documents VALUES (1, 1, '${doc.id}', 1, 'life', false, '', 0, 0);
      INSERT INTO log VALUES (1, 1, 1, 1, NULL, 'one', '');
      CREATE ROLE ${schema}_app LOGIN; GRANT USAGE ON SCHEMA ${schema} TO ${schema}_app;
      GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA ${schema} TO ${schema}_app; ${more}`,
    )
  }

  const withChecksums = `${migrations[1]} ${migrations[2]}
    CREATE TABLE compatible_migrations (version integer); INSERT INTO compatible_migrations VALUES (2), (3);
    CREATE FUNCTION clear_checksum() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
    CREATE TRIGGER clear_checksum BEFORE UPDATE ON host_values FOR EACH ROW EXECUTE FUNCTION clear_checksum()`

  test.each([
    ['plain', ''],
    ['checked', withChecksums],
  ])('is migrated by the owner of its tables, and then serves other roles: %s', async (schema, more) => {
    await earlierStore(schema, more)
    const asApp = { url: Object.assign(new URL(url), { username: `${schema}_app` }).href, schema }
    await expect(postgresStore(asApp)).rejects.toMatchObject({ advice: expect.stringContaining('owns the tables') })
    await (await postgresStore({ url, schema })).close()
    const store = await postgresStore(asApp)
    await store.commit({ ...change(doc, 1, 'two'), incarnation: 'life' })
    for (const value of ['first', 'second']) await store.setValue('name', value)
    expect([await changesOf(store), await store.value('name')]).toEqual([['one', 'two'], 'second'])
    await store.close()
    expect(await sql(url, `SELECT count(*)::int, max(version) FROM ${schema}.migrations`)).toEqual([
      { count: 6, max: 6 },
    ])
  })

  test('can be read but not migrated while one of its servers runs', async () => {
    await earlierStore('used', withChecksums)
    const server = new Client({ connectionString: url })
    await server.connect()
    try {
      await server.query(`SELECT pg_advisory_lock(${lockNumber})`, [seatLock('used', 1)])
      const refusal = { code: 'STORE_LOCKED', advice: expect.stringContaining('Stop all servers') }
      await expect(postgresStore({ url, schema: 'used' })).rejects.toMatchObject(refusal)
      const reader = await postgresStore({ url, schema: 'used', readOnly: true })
      expect(await changesOf(reader)).toEqual(['one'])
      await reader.close()
      expect(await sql(url, 'SELECT fence::int FROM used.seats')).toEqual([{ fence: 1 }])
    } finally {
      await server.end()
    }
  })
})
