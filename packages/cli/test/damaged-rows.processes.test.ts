// Release test: starts many processes.
/** Rows that are gone, and counters that are behind: damage that no checksum shows. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { filesPlace } from '@joinery/server'
import type { Store } from '@joinery/sync'
import { createDatabase } from '@joinery/test-servers'
import { afterAll, describe, expect, test } from 'vitest'
import { withMissingSettings } from '../../server/src/recovery/missing-settings.ts'
import { startPeople } from '../../server/test/live/people.ts'
import { openDatabase } from '../../storage/src/leveldb/database.ts'
import { headKey, markKey, valueKey } from '../../storage/src/leveldb/keys.ts'
import { defaultLevelLimits } from '../../storage/src/leveldb/limits.ts'
import { record } from '../../storage/src/leveldb/record-codec.ts'
import { decodeStore, encodeStore } from '../../storage/src/leveldb/records.ts'
import { nodeDriver } from '../../storage/src/sqlite/driver.ts'
import { sql } from '../../storage/test/postgres-helpers.ts'
import { begin, withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const postgres = await createDatabase()
afterAll(() => postgres.remove())
let schemas = 0

type Harm = 'head' | 'position' | 'checksum'

const STATEMENTS = {
  head: 'DELETE FROM documents WHERE document = 2',
  checksum: 'UPDATE log SET checksum = NULL WHERE document = 1',
}

const kinds = {
  sqlite() {
    const path = join(temporaryDirectory(), 'data')
    const harm = async (what: Harm) => {
      const database = nodeDriver.open(path)
      database.exec({ ...STATEMENTS, position: 'UPDATE store SET last_position = 1' }[what])
      database.close()
    }
    return { url: `sqlite:${path}`, harm }
  },
  postgres() {
    const schema = `rows${schemas++}`
    const position = 'UPDATE tenants SET last_position = 1, last_document = 1'
    const statements = { ...STATEMENTS, position, checksum: 'DELETE FROM head_checksums WHERE document = 1' }
    const harm = (what: Harm) => sql(postgres.url, `SET search_path = ${schema}; ${statements[what]}`)
    return { url: `${postgres.url}?schema=${schema}`, harm }
  },
  leveldb() {
    const path = join(temporaryDirectory(), 'data')
    const harm = async (what: Harm) => {
      const database = await openDatabase({ path: join(path, 'joinery-leveldb-1'), limits: defaultLevelLimits })
      const mark = decodeStore(database.getSync(markKey)!)
      if (what === 'head') await database.del(headKey({ tenant: 'acme', id: 'second' }, false))
      if (what === 'position') await database.put(markKey, encodeStore({ ...mark, lastPosition: 1 }))
      if (what === 'checksum') await database.put(valueKey('old'), record({ texts: ['value'] }))
      await database.close()
    }
    return { url: `leveldb:${path}`, harm }
  },
}

function create(store: Store, id: string) {
  const life = { incarnation: id, attributes: '{}', entries: [{ change: Uint8Array.of(1), attributes: '{}' }] }
  return store.commit({ key: { tenant: 'acme', id }, kind: 'begin', expectedVersion: 0, ...life })
}

describe.each(['sqlite', 'leveldb', 'postgres'] as const)('%s', (kind) => {
  async function harmed(what: Harm) {
    const { url, harm } = kinds[kind]()
    await withStore(url, async (store) => {
      for (const id of ['first', 'second']) await create(store, id)
    })
    const verify = (...more: string[]) => joineryHere(['verify', '--store', url, ...more])
    expect(await verify()).toMatchObject({ code: 0, stderr: expect.not.stringContaining('checksum') })
    await harm(what)
    return { url, verify }
  }

  test('records without their head are reported, and no other document gets them', async () => {
    const { url, verify } = await harmed('head')
    await withStore(url, (store) => create(store, 'third'))
    const name = `document "${kind === 'leveldb' ? 'second' : '(name lost, number 2)'}" of tenant "acme"`
    expect(await verify()).toMatchObject({ code: 3, stdout: expect.stringContaining(name) })
    const backup = await joineryHere(['backup', '--store', url, '-'])
    expect(backup).toMatchObject({ code: 3, stderr: expect.stringContaining(`Left out the damaged ${name}`) })
    expect(backup.stdout).toContain('"id":"third"')
  })

  test('low counters are found and raised', async () => {
    const { url, verify } = await harmed('position')
    expect(await verify()).toMatchObject({ code: 3, stdout: expect.stringContaining('damaged counters') })
    expect(await verify('--repair')).toMatchObject({ code: 0, stdout: expect.stringContaining('repaired counters') })
    expect(await withStore(url, (store) => create(store, 'third'))).toMatchObject([{ position: 3 }])
    expect(await verify()).toMatchObject({ code: 0, stdout: expect.stringMatching(/^3 documents/) })
  })

  test('records without a checksum are counted', async () => {
    const { verify } = await harmed('checksum')
    expect(await verify()).toMatchObject({ code: 0, stderr: expect.stringContaining('1 record has no checksum') })
  })
})

test.each(['sqlite', 'leveldb'] as const)('rules whose row is gone from %s are noticed', async (kind) => {
  const { url } = kinds[kind]()
  await withStore(url, async (store) => {
    await create(store, 'first')
    await withMissingSettings(store, Date.now).setValue('rules/acme', '[]')
    await store.setValue('rules/acme', undefined)
  })
  const found = await joineryHere(['verify', '--store', url])
  expect(found).toMatchObject({ code: 3, stdout: expect.stringContaining('setting "rules/acme"') })
})

test('a restore into a store that has data leaves its place for files as it is', async () => {
  const [{ url }, directory] = [kinds.sqlite(), temporaryDirectory()]
  await withStore(url, (store) => create(store, 'first'))
  await joineryHere(['backup', '--store', url, join(directory, 'backup')])
  const files = ['--files', `folder:${join(directory, 'files')}`]
  expect((await joineryHere(['restore', join(directory, 'backup'), '--store', url, ...files])).code).toBe(4)
  expect(await withStore(url, filesPlace)).toBeUndefined()
})

test('a refused restore, import or migration creates no store', async () => {
  const [source, empty] = [temporaryDirectory(), temporaryDirectory()]
  const [from, to] = [`sqlite:${join(source, 'data')}`, `sqlite:${join(empty, 'data')}`]
  const [whole, cut, part] = ['whole', 'cut', 'part'].map((name) => join(source, name)) as [string, string, string]
  await withStore(from, (store) => create(store, 'first'))
  await joineryHere(['backup', '--store', from, whole])
  writeFileSync(cut, readFileSync(whole).subarray(0, -12))
  const unfinished = `sqlite:${join(source, 'unfinished')}`
  await withStore(unfinished, (store) => store.setValue('own/unfinished', 'a restore'))
  await begin(`sqlite:${join(source, 'empty')}`)
  await joineryHere(['export', '--store', `sqlite:${join(source, 'empty')}`, part])
  const refused = [
    ['restore', cut, '--store', to],
    ['restore', part, '--store', to],
    ['restore', whole, '--store', to, '--files', 'memory:'],
    ['import', cut, '--store', to],
    ['import', whole, '--store', to, '--tenant', 'nobody'],
    ['import', whole, '--store', to, '--files', 'memory:'],
    ['migrate', '--from', unfinished, '--to', to],
    ['migrate', '--from', from, '--to', to, '--files', 'memory:'],
  ]
  for (const command of refused) {
    expect((await joineryHere(command)).code, command.join(' ')).not.toBe(0)
    expect(readdirSync(empty), command.join(' ')).toEqual([])
  }
})

test('a head without a checksum that passes over changes is not served as an empty document', async () => {
  const { url } = kinds.postgres()
  const first = await startPeople({ store: url })
  for (const value of [['a'], ['a', 'b']]) await first.call('ann', 'PUT', 'docs/plan', { type: 'orset', value })
  await first.sync.close()
  await sql(postgres.url, `UPDATE ${new URL(url).searchParams.get('schema')}.documents SET compacted_version = version`)
  const { status, json } = await (await startPeople({ store: url })).call('ann', 'GET', 'docs/plan')
  expect([503, 'a,b']).toContain(status === 200 ? String(json.value) : status)
})
