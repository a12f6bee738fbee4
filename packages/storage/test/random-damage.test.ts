// Release test: random histories take long.
import { closeSync, cpSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import type { Store } from '@joinery/sync'
import { ClassicLevel } from 'classic-level'
import { describe, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import type { KeyValues } from '../src/key-value/journal.ts'
import { keyValueStore } from '../src/key-value.ts'
import { levelStore } from '../src/leveldb.ts'
import { sqliteStore } from '../src/sqlite.ts'
import type { Dice } from '../src/testing/random.ts'
import { changeByte, expectDamageNoticed, fill, pick } from './random-damage.ts'

const directory = temporaryDirectory()
let count = 0

async function damageFolder(
  rounds: number,
  open: (folder: string) => Promise<Store>,
  harm: (folder: string, dice: Dice) => string | Promise<string>,
): Promise<void> {
  count += 1
  const [original, copy] = [join(directory, `${count}`), join(directory, `${count} copy`)]
  const store = await open(original)
  await fill(store)
  await store.close()
  await expectDamageNoticed({
    rounds,
    intact: () => open(original),
    async damage(dice) {
      rmSync(copy, { recursive: true, force: true })
      cpSync(original, copy, { recursive: true })
      return { what: await harm(copy, dice), open: () => open(copy) }
    },
  })
}

/** Most bytes of a small database are unused zeros. */
function changeFile(dice: Dice, path: string): string {
  const bytes = readFileSync(path)
  const used = [...bytes.keys()].filter((at) => bytes[at] !== 0 || bytes[at + 1])
  const what = changeByte(dice, bytes, pick(dice, used))
  writeFileSync(path, bytes)
  return what
}

/**
 * Changes a table in place, as a disk would. Every second change is in its last part, which has its filter and index.
 */
function changeTable(dice: Dice, path: string): string {
  const bytes = readFileSync(path)
  const at = bytes.length - 1 - dice(dice(2) === 0 ? bytes.length : Math.min(bytes.length, 400))
  const end = Math.min(bytes.length, at + pick(dice, [0, 64, 512]))
  const what = end === at ? changeByte(dice, bytes, at) : `bytes ${at} to ${end} zeroed`
  const file = openSync(path, 'r+')
  writeSync(file, bytes.fill(0, at, end))
  closeSync(file)
  return what
}

describe('after random damage every read is right or fails', { timeout: 600_000 }, () => {
  test('SQLite: a byte of the file', async () => {
    const open = (folder: string) => sqliteStore({ path: join(folder, 'store') })
    await damageFolder(150, open, (folder, dice) => changeFile(dice, join(folder, 'store')))
  })

  const openLevel = (path: string) => levelStore({ path })

  test('LevelDB: a byte of a file', async () => {
    await damageFolder(20, openLevel, (folder, dice) => {
      const database = join(folder, 'joinery-leveldb-1')
      const names = readdirSync(database).filter((name) => /^(\d+\.ldb|MANIFEST)/.test(name))
      return changeFile(dice, join(database, pick(dice, names)))
    })
  })

  test('LevelDB: a table of an open store', async () => {
    const [original, copy] = [join(directory, 'open'), join(directory, 'open copy')]
    // Each opening makes a table of the log, so the second table replaces values of the first.
    for (const write of [(store: Store) => store.setValue('rules/north', 'revoked'), fill, () => {}]) {
      const store = await openLevel(original)
      await write(store)
      await store.close()
    }
    await expectDamageNoticed({
      rounds: 60,
      intact: () => openLevel(original),
      async damage(dice) {
        rmSync(copy, { recursive: true, force: true })
        cpSync(original, copy, { recursive: true })
        const store = await openLevel(copy)
        // A table may have been found intact before.
        if (dice(2) === 0) await store.values('')
        const database = join(copy, 'joinery-leveldb-1')
        const name = pick(
          dice,
          readdirSync(database).filter((each) => each.endsWith('.ldb')),
        )
        return { what: `${name} ${changeTable(dice, join(database, name))}`, open: async () => store }
      },
    })
  })

  // LevelDB does not check the tables that it merges, and writes new checksums over their damage.
  test('LevelDB: a record inside intact files', async () => {
    await damageFolder(80, openLevel, async (folder, dice) => {
      const database = new ClassicLevel<string, Uint8Array>(join(folder, 'joinery-leveldb-1'), {
        valueEncoding: 'view',
      })
      const records = (await database.iterator().all()).filter(([key, value]) => key !== 'm' && value.length > 0)
      const [key, value] = pick(dice, records)
      const isLost = /^[lstp]/.test(key) && dice(4) === 0
      const what = isLost ? 'lost' : changeByte(dice, value)
      await (isLost ? database.del(key) : database.put(key, value))
      await database.close()
      return `${JSON.stringify(key)} ${what}`
    })
  })

  test('key-value: a character of a value', async () => {
    const valuesIn = (map: Map<string, string>): KeyValues => ({
      get: (key) => map.get(key),
      put: (key, value) => map.set(key, value),
      list: () => map.keys(),
      remove: (key) => map.delete(key),
    })
    const original = new Map<string, string>()
    // The journal ends with a record of all data and few others, so the last record is hit often.
    await fill(await keyValueStore(valuesIn(original), { limits: { journalRecordsMax: 14 } }))
    await expectDamageNoticed({
      rounds: 300,
      intact: () => keyValueStore(valuesIn(new Map(original))),
      async damage(dice) {
        const [key, value] = pick(dice, [...original])
        const bytes = Buffer.from(value, 'latin1')
        const what = `${key} ${changeByte(dice, bytes)}`
        return { what, open: () => keyValueStore(valuesIn(new Map(original).set(key, bytes.toString('latin1')))) }
      },
    })
  })
})
