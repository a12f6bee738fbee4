import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { type DriveCache, driveCacheOf } from '../src/common/drive-cache.ts'
import type { Established } from '../src/common/identity.ts'
import { type Database, openDatabase } from '../src/leveldb/database.ts'
import { groupOver } from '../src/leveldb/group.ts'
import { expiriesUntil, expiryKey, logKey } from '../src/leveldb/keys.ts'
import { defaultLevelLimits } from '../src/leveldb/limits.ts'
import { TableGuard } from '../src/leveldb/table-guard.ts'
import type { LevelTransaction } from '../src/leveldb/transaction.ts'
import { levelStore } from '../src/leveldb.ts'
import { doc, write } from './store-helpers.ts'

const directory = temporaryDirectory()

/** A real database, whose batches fail when told so, under a fence that notes what it is told. */
async function faultyGroup(place: string) {
  const database = await openDatabase({ path: join(directory, place), limits: defaultLevelLimits })
  const state = { failing: false, keeping: false, advanced: [] as number[], lost: [] as string[] }
  const driveCache = driveCacheOf(join(directory, place))
  const drive: DriveCache = {
    empty: () => (state.keeping ? Promise.reject(new Error('the drive does not answer')) : driveCache.empty()),
    close: () => driveCache.close(),
  }
  const faulty = new Proxy(database, {
    get(target, name) {
      const value = Reflect.get(target, name, target)
      if (name === 'batch' && state.failing)
        return () => ({ put() {}, del() {}, write: () => Promise.reject(new Error('no space left')) })
      return typeof value === 'function' ? value.bind(target) : value
    },
  }) as Database
  const established: Established = {
    identity: { storeId: 'id', continuous: false },
    mark: { storeId: 'id', token: new Uint8Array(16), transactions: 0 },
    fence: { advance: (transactions) => state.advanced.push(transactions), close: () => {} },
  }
  return {
    group: groupOver({
      full: () => undefined,
      database: faulty,
      tables: new TableGuard(join(directory, place), defaultLevelLimits),
      established,
      counters: { lastPosition: 0 },
      driveCache: drive,
      fileWatch: { gone: undefined, check: () => undefined, close() {} },
      lose: ({ code }) => void state.lost.push(code),
    }),
    state,
    database,
  }
}

const codes = (outcomes: readonly { readonly ok: boolean; readonly error?: { readonly code: string } }[]) =>
  outcomes.map((outcome) => (outcome.ok ? 'stored' : outcome.error!.code))

describe('a failing medium', () => {
  test('a write that fails leaves nothing behind and does not take its neighbours with it', async () => {
    const { group, database } = await faultyGroup('half-way')
    const outcomes = await group([
      { run: ({ batch }) => batch.put('a', Uint8Array.of(1)) },
      {
        run({ batch }) {
          batch.put('a', Uint8Array.of(2))
          batch.put('b', Uint8Array.of(2))
          throw new Error('a block cannot be read')
        },
      },
      { run: ({ batch }) => batch.put('c', batch.get('a')!) },
    ])
    expect(codes(outcomes)).toEqual(['stored', 'STORE_IO', 'stored'])
    expect([database.getSync('a'), database.getSync('b'), database.getSync('c')].map((one) => one?.[0])).toEqual([
      1,
      undefined,
      1,
    ])
    await database.close()
  })

  test('a failing batch fails all that share it, and nothing is written behind it', async () => {
    const { group, state, database } = await faultyGroup('batch')
    const put = (key: string) => group([{ run: ({ batch }) => batch.put(key, Uint8Array.of(1)) }])
    expect(codes(await put('a'))).toEqual(['stored'])
    state.failing = true
    const write = { run: ({ batch }: LevelTransaction) => batch.del('a') }
    expect(state.lost).toEqual([])
    expect(codes(await group([write, write]))).toEqual(['STORE_IO', 'STORE_IO'])
    expect(state.lost).toEqual(['STORE_IO'])
    state.failing = false
    expect(codes(await put('b'))).toEqual(['STORE_IO'])
    expect(state.advanced).toEqual([1])
    expect(database.getSync('a')?.[0]).toBe(1)
    expect(database.getSync('b')).toBeUndefined()
    await database.close()
  })

  test('what stays in the cache of the drive is not acknowledged', async () => {
    const { group, state, database } = await faultyGroup('drive')
    const put = (key: string) => group([{ run: ({ batch }) => batch.put(key, Uint8Array.of(1)) }])
    expect(codes(await put('a'))).toEqual(['stored'])
    state.keeping = true
    expect(codes(await put('b'))).toEqual(['STORE_IO'])
    expect([state.advanced, state.lost]).toEqual([[1], ['STORE_IO']])
    await database.close()
  })

  test('a group of refused writes is no batch', async () => {
    const { group, state, database } = await faultyGroup('refused')
    const refused = () => {
      throw new Error('refused')
    }
    expect(codes(await group([refused]))).toEqual(['STORE_IO'])
    expect(state.advanced).toEqual([])
    await database.close()
  })

  test('a log that lacks a version in between is refused', async () => {
    const path = join(directory, 'gap')
    const store = await levelStore({ path })
    await write(store, 5)
    await store.close()
    const database = await openDatabase({ path: join(path, 'joinery-leveldb-1'), limits: defaultLevelLimits })
    await database.del(logKey(doc, 3))
    await database.close()
    const again = await levelStore({ path })
    await expect(again.log(doc, { after: 0, limit: 10 })).rejects.toMatchObject({
      code: 'STORE_DAMAGED',
      isDamaged: true,
    })
    expect(await again.log(doc, { after: 3, limit: 10 })).toHaveLength(2)
    await again.close()
  })

  test('a record that cannot be understood is STORE_DAMAGED', async () => {
    const path = join(directory, 'spoilt')
    await (await levelStore({ path })).close()
    const database = await openDatabase({ path: join(path, 'joinery-leveldb-1'), limits: defaultLevelLimits })
    await database.put('vname', Uint8Array.of(200, 1))
    await database.close()
    const store = await levelStore({ path })
    await expect(store.value('name')).rejects.toMatchObject({
      code: 'STORE_DAMAGED',
      record: { type: 'value', id: 'name' },
    })
    await store.close()
  })
})

describe('damage to a table of an open store', () => {
  test('is noticed in tables that were made since it was opened, and stops reads and writes', async () => {
    const path = join(directory, 'busy')
    const store = await levelStore({ path, limits: { writeBufferBytesMax: 65_536 } })
    const names = Array.from({ length: 200 }, (_, i) => `name ${i}`)
    // The head is read from memory at first, and from a table later.
    await write(store, 2)
    for (let round = 0; round < 12; round += 1) {
      const value = String(round).repeat(400)
      await Promise.all(names.map((name) => store.setValue(name, value)))
      expect(new Set(await Promise.all(names.map((name) => store.value(name))))).toEqual(new Set([value]))
    }
    // No merge is under way after this.
    await store.scrub?.()
    const tables = join(path, 'joinery-leveldb-1')
    for (const name of readdirSync(tables).filter((each) => each.endsWith('.ldb'))) {
      const bytes = readFileSync(join(tables, name))
      writeFileSync(join(tables, name), bytes.fill(0, bytes.length - 300, bytes.length - 200), { flag: 'r+' })
    }
    const damaged = { code: 'STORE_IO', isDamaged: true, message: expect.stringContaining('.ldb is corrupt') }
    await expect(store.head(doc)).rejects.toMatchObject(damaged)
    await expect(store.setValue('other', 'value')).rejects.toMatchObject(damaged)
    expect(await store.lost).toMatchObject(damaged)
    await store.close()
  })
})

describe('moments', () => {
  test('a range of expiries holds exactly what is due', () => {
    const { MAX_SAFE_INTEGER: most } = Number
    const moments = [-most, -1, 0, 1, 5, most]
    for (const now of [Number.NEGATIVE_INFINITY, -most - 2, -most, -0.5, 0, 4.999, 5, most, Number.POSITIVE_INFINITY]) {
      const { gte, lt } = expiriesUntil(now)
      const due = moments.filter((moment) => {
        const key = expiryKey(moment, 'receipt')
        return key >= gte && key < lt
      })
      expect(due).toEqual(moments.filter((moment) => moment <= now))
    }
  })
})
