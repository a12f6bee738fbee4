import {
  constants,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Store } from '@joinery/sync'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { openDamagedCopy } from '../src/sqlite/damaged-copy.ts'
import { nodeDriver, peekInto, type SqliteDatabase } from '../src/sqlite/driver.ts'
import { type LogFile, type SqliteStoreOptions, sqliteStore } from '../src/sqlite.ts'
import { diceOf } from '../src/testing/random.ts'
import { bytesOf, change, changesOf, doc, write } from './store-helpers.ts'

const directory = temporaryDirectory()
let count = 0

function newPath(): string {
  count += 1
  mkdirSync(join(directory, `${count}`))
  return join(directory, `${count}`, 'store')
}

const firstChanges = (length: number): string[] => Array.from({ length }, (_, i) => `change ${i + 1}`)

async function reopen(path: string, options: Partial<SqliteStoreOptions> = {}): Promise<Store> {
  const store = await sqliteStore({ path, ...options })
  onTestFinished(() => store.close())
  return store
}

/** A store with five changes, of which only the first has reached SQLite. Its timers stand still. */
async function started(options: Partial<SqliteStoreOptions> = {}) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const path = newPath()
  const store = await reopen(path, { journal: true, limits: { journalBytesMax: 16_384 }, ...options })
  await write(store, 5)
  return { path, store }
}

/** Copies the files as a kill would leave them. */
function killed(path: string, without: readonly string[] = []): string {
  const copy = newPath()
  cpSync(dirname(path), dirname(copy), { recursive: true })
  for (const suffix of without) rmSync(copy + suffix)
  return copy
}

function warnings() {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  return warn
}

function formatOf(path: string): unknown {
  const database = nodeDriver.open(path)
  const version = peekInto(database)('user_version', 'pragma_user_version')
  database.close()
  return version
}

/** A driver whose transactions cannot be committed while `isFull` is set. */
function fillableDisk() {
  const disk = { isFull: false, database: undefined as SqliteDatabase | undefined, open }
  function open(file: string): SqliteDatabase {
    const database = nodeDriver.open(file)
    const prepare: SqliteDatabase['prepare'] = (sql) => {
      const statement = database.prepare(sql)
      if (sql !== 'COMMIT') return statement
      const run = () => {
        if (disk.isFull) throw Object.assign(new Error('database or disk is full'), { errcode: 13 })
        return statement.run()
      }
      return { run, get: run, all: () => [run()] }
    }
    disk.database = database
    return {
      prepare,
      exec: (sql) => database.exec(sql),
      function: (name, call) => database.function(name, call),
      close: () => database.close(),
    }
  }
  return disk
}

describe('the files', () => {
  test('earlier releases refuse a killed store, and can open a closed one', async () => {
    const { path, store } = await started()
    expect(formatOf(killed(path))).toBe(8)
    await store.close()
    expect(readdirSync(dirname(path)).sort()).toEqual(['store', 'store.fence'])
    expect(formatOf(path)).toBe(7)
    expect(await changesOf(await reopen(path))).toEqual(firstChanges(5))
  })

  test.runIf(process.platform === 'linux')('the journal is open for writes that wait for the disk', async () => {
    const journal = realpathSync(`${(await started()).path}.journal`)
    const flags = readdirSync('/proc/self/fd')
      .filter((file) => existsSync(`/proc/self/fd/${file}`) && readlinkSync(`/proc/self/fd/${file}`) === journal)
      .map((file) => /flags:\s*(\d+)/.exec(readFileSync(`/proc/self/fdinfo/${file}`, 'utf8'))![1]!)
    expect(flags.filter((octal) => Number.parseInt(octal, 8) & constants.O_DSYNC)).toHaveLength(1)
  })

  test('any opener recovers the journal, continues its positions, and removes it', async () => {
    const path = killed((await started()).path)
    const store = await reopen(path)
    expect(store.identity.missingSteps).toBeUndefined()
    await write(store, 2)
    const log = await store.tenantLog('tenant', { after: 0, limit: 9 })
    expect(log.map(({ position }) => position)).toEqual([1, 2, 3, 4, 5, 6, 7])
    expect(await changesOf(await reopen(killed(path)))).toEqual(firstChanges(7))
    await store.close()
    expect(existsSync(`${path}.journal`)).toBe(false)
  })

  test('the files of format 6 stay readable', async () => {
    const path = killed(join(import.meta.dirname, 'golden/format-6/store'))
    expect(await changesOf(await reopen(path))).toEqual(firstChanges(5))
  })

  test.each([
    [['.journal'], 4],
    [['.journal', '.fence'], 1],
  ])('a copy without %s reports missing writes, as another store', async (without, missingSteps) => {
    const store = await reopen(killed((await started()).path, without))
    expect(await changesOf(store)).toEqual(firstChanges(1))
    expect(store.identity).toEqual({ storeId: expect.any(String), continuous: false, missingSteps })
  })

  test.each([[['-wal', '.fence']], [['-wal', '.fence', '.journal']]])(
    'a copy without %s reports missing writes',
    async (without) => {
      const path = newPath()
      await (await reopen(path, { journal: true })).setValue('a', 'b')
      expect((await reopen(killed(path, without))).identity.missingSteps).toBe(1)
    },
  )

  test('after a second, the database needs no journal', async () => {
    const { path } = await started()
    vi.advanceTimersByTime(1_000)
    const store = await reopen(killed(path, ['.journal']))
    expect(await changesOf(store)).toEqual(firstChanges(5))
    expect(store.identity.missingSteps).toBeUndefined()
  })

  test('a journal is not applied to an older database, whose loss it reveals', async () => {
    const { path, store } = await started()
    const older = killed(path, ['.fence'])
    await store.setValue('a', 'b')
    await write(store, 1)
    cpSync(`${path}.journal`, `${older}.journal`)
    const found = await reopen(older)
    expect(await changesOf(found)).toEqual(firstChanges(1))
    expect(found.identity.missingSteps).toBe(1)
  })

  test.each([true, false])(
    'a store without its -wal keeps the journal (after a checkpoint: %s)',
    async (hasCheckpoint) => {
      const warn = warnings()
      const { path, store } = await started()
      if (hasCheckpoint) await store.scrub?.()
      await store.setValue('a', 'b')
      await write(store, 1)
      const copy = killed(path, ['-wal', '.fence'])
      const found = await reopen(copy, { journal: true })
      await write(found, 3)
      expect(await found.scrub?.()).toContain('store.journal')
      await found.close()
      expect(readFileSync(`${copy}.journal`).equals(readFileSync(`${path}.journal`))).toBe(true)
      expect(warn).toHaveBeenCalledWith(expect.stringContaining('store-wal'))
    },
  )

  test('a journal whose records are all in a closed database is removed', async () => {
    const { path, store } = await started()
    const content = readFileSync(`${path}.journal`)
    await store.close()
    writeFileSync(`${path}.journal`, content)
    await reopen(path)
    expect(existsSync(`${path}.journal`)).toBe(false)
  })

  test('the journal of another store is not applied', async () => {
    const [path, other] = [killed((await started()).path), await started()]
    cpSync(`${other.path}.journal`, `${path}.journal`)
    expect(await changesOf(await reopen(path))).toEqual(firstChanges(1))
  })

  test('another kind of file at its path is left alone', async () => {
    const warn = warnings()
    const path = newPath()
    writeFileSync(`${path}.journal`, 'Dear diary')
    const store = await reopen(path, { journal: true })
    await write(store, 3)
    await store.close()
    expect(readFileSync(`${path}.journal`, 'utf8')).toBe('Dear diary')
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('is not a journal'))
  })

  test('damage ends the journal early, and the lost writes are counted', async () => {
    const dice = diceOf(1)
    const { path } = await started()
    for (let round = 0; round < 30; round += 1) {
      const copy = killed(path)
      const content = readFileSync(`${copy}.journal`)
      const at = 8 + dice(272)
      content[at]! ^= 1 + dice(255)
      writeFileSync(`${copy}.journal`, dice(3) === 0 ? content.subarray(0, at) : content)
      const store = await reopen(copy)
      expect(await changesOf(store)).toEqual(firstChanges(5 - store.identity.missingSteps!))
      await write(store, 2)
    }
  })

  test('what is salvaged from a damaged store includes the journal', async () => {
    const { store, isCurrent } = await openDamagedCopy(killed((await started()).path))
    onTestFinished(() => store.close())
    expect(await changesOf(store)).toEqual(firstChanges(5))
    expect(isCurrent).toBe(true)
  })
})

test('appends do not wait for a compaction, and both survive a kill', async () => {
  const held: (() => void)[] = []
  let isHeld = false
  const openLog = (file: string): LogFile => ({
    flush: (done) => void (isHeld && file.endsWith('-wal') ? held.push(() => done(null)) : setImmediate(done, null)),
    close() {},
  })
  const { path, store } = await started({ openLog })
  isHeld = true
  const compacting = store.compact(doc, { version: 3, incarnation: 'life', bytes: bytesOf('abc'), attributes: '' }, 3)
  while (held.length === 0) await nextTurn()
  for (const version of [5, 6]) await store.commit(change(doc, version))
  isHeld = false
  held[0]!()
  await compacting
  expect(await changesOf(await reopen(killed(path)))).toEqual(firstChanges(7).slice(3))
  warnings()
  expect((await reopen(killed(path, ['.journal']))).identity.missingSteps).toBe(2)
})

describe('failures', () => {
  test('if SQLite has no room for acknowledged commits, they stay readable and later ones are refused', async () => {
    const driver = fillableDisk()
    const { path, store } = await started({ driver })
    driver.isFull = true
    vi.advanceTimersByTime(1_000)
    await expect(store.commit(change(doc, 5))).rejects.toMatchObject({ code: 'STORE_FULL' })
    expect(await changesOf(store)).toEqual(firstChanges(5))
    driver.isFull = false
    await write(store, 2)
    expect(await changesOf(await reopen(killed(path)))).toEqual(firstChanges(7))
  })

  test('a store that is closed on a full disk keeps its journal, and opens there', async () => {
    const [driver, path] = [fillableDisk(), newPath()]
    const store = await sqliteStore({ path, driver, journal: true })
    await write(store, 1)
    driver.isFull = true
    await write(store, 1)
    await expect(store.close()).rejects.toMatchObject({ code: 'STORE_FULL' })
    const again = await reopen(path, { driver })
    expect(again.identity).toEqual({ storeId: store.identity.storeId, continuous: true })
    expect(await changesOf(again)).toEqual(firstChanges(2))
    driver.isFull = false
  })

  test('a failure that no caller sees is reported once', async () => {
    const [warn, driver] = [warnings(), fillableDisk()]
    const { store } = await started({ driver })
    driver.isFull = true
    vi.advanceTimersByTime(1_000)
    driver.isFull = false
    await write(store, 1)
    expect(await changesOf(store)).toEqual(firstChanges(6))
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('bypasses its journal'))
  })

  test('a busy store notices a nearly full disk within 32 flushes', async () => {
    const disk = { freeBytes: 1e9, sizeBytes: 1e9 }
    const { store } = await started({ space: () => disk })
    await write(store, 40)
    disk.freeBytes = 0
    await expect(write(store, 32)).rejects.toMatchObject({ code: 'STORE_FULL' })
    await expect(write(store, 1)).rejects.toMatchObject({ code: 'STORE_FULL' })
  })

  test('what SQLite rolls back by itself is applied again', async () => {
    const driver = fillableDisk()
    const { store } = await started({ driver })
    expect(await changesOf(store)).toEqual(firstChanges(5))
    driver.database!.exec('ROLLBACK')
    await store.commit(change(doc, 5))
    expect(await changesOf(store)).toEqual(firstChanges(6))
  })

  test('after a failed write to the journal, the store refuses everything', async () => {
    let error: Error | null = null
    const openLog = (): LogFile => ({ flush: (done) => void setImmediate(done, error), close() {} })
    const { path, store } = await started({ openLog })
    error = new Error('EIO')
    await expect(store.commit(change(doc, 5))).rejects.toMatchObject({ code: 'STORE_IO' })
    error = null
    await expect(store.commit(change(doc, 6))).rejects.toMatchObject({ code: 'STORE_IO' })
    await expect(store.head(doc)).rejects.toMatchObject({ code: 'STORE_IO' })
    await store.close()
    expect(await changesOf(await reopen(path))).toEqual(firstChanges(5))
  })

  test('after a failed flush, the journal stays for the next owner', async () => {
    let error: Error | null = null
    const openLog = (): LogFile => ({ flush: (done) => void setImmediate(done, error), close() {} })
    const { path, store } = await started({ openLog })
    error = new Error('EIO')
    await expect(store.setValue('a', 'b')).rejects.toMatchObject({ code: 'STORE_IO' })
    await store.close()
    expect(existsSync(`${path}.journal`)).toBe(true)
    expect(await changesOf(await reopen(path))).toEqual(firstChanges(5))
  })
})
