/** Pages that are valid by themselves: the disk has lost their last write, or has zeroed them. */
import { copyFileSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Store } from '@joinery/sync'
import { ClassicLevel } from 'classic-level'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { openDamagedStore } from '../src/drivers.ts'
import { headKey } from '../src/leveldb/keys.ts'
import { levelStore } from '../src/leveldb.ts'
import { nodeDriver } from '../src/sqlite/driver.ts'
import { sqliteStore } from '../src/sqlite.ts'
import { advance, expectAllNoticed, expectOutdatedHeadsRefused, fill, OUTDATED, pageHarms } from './random-damage.ts'

const directory = temporaryDirectory()
let count = 0
function newFolder(): string {
  count += 1
  return join(directory, `${count}`)
}

async function using<T>(opening: Promise<Store>, use: (store: Store) => T | Promise<T>): Promise<T> {
  const store = await opening
  try {
    return await use(store)
  } finally {
    await store.close()
  }
}

const missingSteps = (store: Store) => store.identity.missingSteps

describe('SQLite', { timeout: 600_000 }, () => {
  const fileOf = (folder: string) => join(folder, 'store')
  const open = (folder: string, limits = {}) => sqliteStore({ path: fileOf(folder), limits })

  async function twoMoments(later = advance) {
    const folder = newFolder()
    await using(open(folder), fill)
    const earlier = readFileSync(fileOf(folder))
    await using(open(folder), later)
    return { folder, earlier }
  }

  async function inShell(folder: string, sql: string): Promise<void> {
    const database = nodeDriver.open(fileOf(folder))
    database.exec(sql)
    database.close()
  }

  test('whichever page is zeroed or keeps its earlier content, every read is right or fails', async () => {
    const { folder, earlier } = await twoMoments()
    const harms = pageHarms({ earlier, present: readFileSync(fileOf(folder)), pageBytes: 4096 })
    await expectAllNoticed(
      () => open(folder),
      harms.map(({ what, bytes }) => async () => {
        const copy = newFolder()
        cpSync(folder, copy, { recursive: true })
        writeFileSync(fileOf(copy), bytes)
        return { what, open: () => open(copy) }
      }),
    )
  })

  test.each([
    ['nothing', (store: Store) => store.setValue('absent', undefined)],
    ['a receipt', (store: Store) => store.purgeReceipts(1_000)],
  ])('an older file under a log that has changed %s is noticed, until that is accepted', async (_, write) => {
    const { folder, earlier } = await twoMoments((store) => store.setValue('rules/north', 'revoked'))
    const crashed = newFolder()
    await using(open(folder), async (store) => {
      await write(store)
      cpSync(folder, crashed, { recursive: true, filter: (path) => path !== fileOf(folder) })
    })
    writeFileSync(fileOf(crashed), earlier)
    // Settings are compared in a store of any size.
    expect(await using(open(crashed, { checkedBytesMax: 0 }), missingSteps)).toBeGreaterThan(0)
    expect(await using(open(crashed), missingSteps)).toBeGreaterThan(0)
    await using(open(crashed), (store) => store.setValue('own/missing-steps', undefined))
    expect(await using(open(crashed), missingSteps)).toBeUndefined()
  })

  /** Puts back the page that contained a text. */
  function putBack(folder: string, earlier: Buffer, text: string): void {
    const bytes = readFileSync(fileOf(folder))
    const from = earlier.indexOf(text) & ~4095
    earlier.copy(bytes, from, from, from + 4096)
    writeFileSync(fileOf(folder), bytes)
  }

  test('a head that is older than its document is damaged', async () => {
    const { folder, earlier } = await twoMoments()
    putBack(folder, earlier, '{"access"')
    await using(open(folder, { checkedBytesMax: 0 }), expectOutdatedHeadsRefused)
  })

  test('the copy of a damaged store with an outdated setting does not count as current', async () => {
    const { folder, earlier } = await twoMoments()
    putBack(folder, earlier, 'the rules of')
    const { store, isCurrent } = await openDamagedStore({ kind: 'sqlite', path: fileOf(folder) })
    await store.close()
    expect(isCurrent).toBe(false)
  })

  test('writes of a program that does not know the digests are no damage', async () => {
    const { folder } = await twoMoments()
    await inShell(
      folder,
      `INSERT OR REPLACE INTO host_values VALUES (CAST('rules/north' AS BLOB), x'61', NULL);
      INSERT OR IGNORE INTO host_values VALUES (CAST('rules/north' AS BLOB), x'62', 7);
      INSERT INTO host_values VALUES (x'61', x'61', NULL); DELETE FROM receipts;
      UPDATE documents SET checksum = NULL; UPDATE store SET transactions = transactions + 1; VACUUM`,
    )
    expect(await using(open(folder), ({ identity }) => identity)).toEqual({
      storeId: expect.any(String),
      continuous: true,
    })
  })

  test('a store of an earlier release gets digests', async () => {
    const folder = newFolder()
    await using(open(folder), () => {})
    rmSync(`${fileOf(folder)}.fence`)
    copyFileSync(join(import.meta.dirname, 'golden', 'format-4.sqlite'), fileOf(folder))
    await using(open(folder), fill)
    const earlier = readFileSync(fileOf(folder))
    await using(open(folder), (store) => store.setValue('rules/north', 'revoked'))
    expect(await using(open(folder), missingSteps)).toBeUndefined()
    putBack(folder, earlier, 'the rules of')
    expect(await using(open(folder), missingSteps)).toBe(1)
  })

  test('a store that cannot get digests opens with a warning', async () => {
    const { folder } = await twoMoments()
    // The triggers remain, so their names are taken.
    await inShell(folder, 'ALTER TABLE digests RENAME TO other')
    const warned = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    onTestFinished(() => warned.mockRestore())
    await using(open(folder), () => {})
    expect(warned.mock.calls).toEqual([[expect.stringContaining('cannot detect stale pages')]])
  })
})

describe('LevelDB', { timeout: 600_000 }, () => {
  const open = (path: string) => levelStore({ path })
  const inside = (path: string) => join(path, 'joinery-leveldb-1')

  // Its files are never overwritten, so a page whose write is lost has zeros too.
  test('whichever page is zeroed, every read is right or fails', async () => {
    const folder = newFolder()
    await using(open(folder), fill)
    await using(open(folder), advance)
    const names = readdirSync(inside(folder)).filter((name) => !name.startsWith('LO'))
    const harms = names.flatMap((name) =>
      pageHarms({ present: readFileSync(join(inside(folder), name)), pageBytes: 4096 }).map(({ what, bytes }) => {
        const copy = newFolder()
        cpSync(folder, copy, { recursive: true })
        writeFileSync(join(inside(copy), name), bytes)
        return async () => ({ what: `${name} ${what}`, open: () => open(copy) })
      }),
    )
    await expectAllNoticed(() => open(folder), harms)
  })

  test('a head that is older than its document is damaged', async () => {
    const folder = newFolder()
    const raw = () => new ClassicLevel<string, Uint8Array>(inside(folder), { valueEncoding: 'view' })
    const keys = OUTDATED.map((key) => headKey(key, false))
    await using(open(folder), fill)
    const before = raw()
    const heads = await before.getMany(keys)
    await before.close()
    await using(open(folder), advance)
    const after = raw()
    await after.batch(keys.map((key, i) => ({ type: 'put', key, value: heads[i]! })))
    await after.close()
    await using(open(folder), expectOutdatedHeadsRefused)
  })
})
