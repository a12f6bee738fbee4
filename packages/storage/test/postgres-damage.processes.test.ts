// Release test: starts many processes.
import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { startPostgres } from '@joinery/test-servers'
import { Client } from 'pg'
import { afterAll, describe, expect, test, vi } from 'vitest'
import { compatibleMigrations } from '../src/postgres/compatible-migrations.ts'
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

describe('a compatible format', () => {
  test('is never changed', () => {
    const digest = (text: string) => createHash('sha256').update(text.replace(/\s+/g, ' ').trim()).digest('hex')
    expect([...compatibleMigrations].map(([version, step]) => [version, digest(step)])).toEqual([
      [2, '28728039a9196b6c91de3eba8dcf9e9adaca31b39df023d0e60e478157dc7745'],
      [3, '9ec9bb6d482c7fb28cc470b9ce428dc9ac84711d5eba4cde47e88d60fe27f0ce'],
      [5, 'cdc6895ad3ee881e93afd78b14c773891701d5c450b9f4cb76dfed0395fd4019'],
    ])
  })

  test('5 is left to the owner of the tables, and servers work together with and without it', async () => {
    await (await postgresStore({ url, schema: 'unowned' })).close()
    await sql(
      url,
      `SET search_path = unowned; DELETE FROM compatible_migrations WHERE version = 5;
      ALTER TABLE log DROP COLUMN movable_checksum; DROP FUNCTION refuse_outdated_commit;
      CREATE ROLE guest LOGIN; GRANT USAGE ON SCHEMA unowned TO guest;
      GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA unowned TO guest`,
    )
    const warn = vi.spyOn(process, 'emitWarning').mockImplementationOnce(() => {})
    const guest = await postgresStore({
      url: Object.assign(new URL(url), { username: 'guest' }).href,
      schema: 'unowned',
    })
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('the role that owns the tables'))
    await guest.commit(change(doc, 0, 'one'))
    const owner = await postgresStore({ url, schema: 'unowned' })
    await owner.commit(change(doc, 1, 'two'))
    await guest.commit(change(doc, 2, 'three'))
    for (const store of [guest, owner]) expect(await changesOf(store)).toEqual(['one', 'two', 'three'])
    await Promise.all([guest.close(), owner.close()])
  })

  test('is added while a server of format 1 runs, whose rows are not taken for damage', async () => {
    const earlier = new Client({ connectionString: url })
    await earlier.connect()
    try {
      await earlier.query(`CREATE SCHEMA mixed; SET search_path = mixed; ${migrations[0]}
        CREATE TABLE migrations (version integer PRIMARY KEY); INSERT INTO migrations VALUES (1);
        INSERT INTO tenants (name, last_position, last_document) VALUES ('${doc.tenant}', 1, 1);
        INSERT INTO documents VALUES (1, 1, '${doc.id}', 1, 'life', false, '', 0, 0);
        INSERT INTO log VALUES (1, 1, 1, 1, NULL, 'one', '');
        CREATE ROLE "an app" LOGIN; GRANT USAGE ON SCHEMA mixed TO "an app";
        GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA mixed TO "an app"; SET ROLE "an app"`)
      const prepared = { name: 'head', text: 'SELECT documents.* FROM documents' }
      await earlier.query(prepared)

      const store = await postgresStore({ url, schema: 'mixed' })
      const receipt = { tenant: doc.tenant, scope: 's', key: 'k', requestHash: 'new', answer: 'new' }
      await store.commit({ ...change(doc, 1, 'two'), incarnation: 'life', receipt })
      await store.compact(doc, { version: 1, incarnation: 'life', bytes: Uint8Array.of(1), attributes: '' }, 0)
      await store.setValue('name', 'new')

      await earlier.query(prepared)
      expect((await earlier.query('SELECT max(version) FROM migrations')).rows).toEqual([{ max: 1 }])
      await earlier.query(`INSERT INTO log SELECT 1, 1, 3, 3, NULL, 'three', '';
        UPDATE documents SET version = 3, attributes = 'earlier', snapshot_version = 2, compacted_version = 0;
        UPDATE snapshots SET version = 2, bytes = 'earlier', attributes = '';
        UPDATE receipts SET request_hash = 'earlier', answer = 'earlier', expires_at_ms = NULL;
        UPDATE host_values SET value = 'earlier'`)
      expect(await changesOf(store)).toEqual(['one', 'two', 'three'])
      expect(await store.head(doc)).toMatchObject({ version: 3, attributes: 'earlier' })
      expect(await store.snapshot(doc)).toMatchObject({ version: 2 })
      expect(await store.receipt(doc.tenant, 's', 'k')).toMatchObject({ answer: 'earlier' })
      expect(await store.value('name')).toBe('earlier')

      await earlier.query(
        "INSERT INTO host_values VALUES ('added', 'earlier'); DELETE FROM host_values WHERE name = 'name'",
      )
      expect(await store.values('')).toEqual([{ name: 'added', value: 'earlier' }])

      await earlier.query("UPDATE log SET change = 'tw0' WHERE version = 2")
      await expect(changesOf(store)).rejects.toMatchObject({ code: 'STORE_DAMAGED' })
      await store.close()

      const asApp = Object.assign(new URL(url), { username: 'an app' }).href
      const upgraded = await postgresStore({ url: asApp, schema: 'mixed' })
      await upgraded.setValue('added', 'later')
      expect(await upgraded.value('added')).toBe('later')
      await upgraded.close()
    } finally {
      await earlier.end()
    }
  })
})
