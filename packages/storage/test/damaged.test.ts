/**
 * Damage to the files of embedded stores, done to a store as a kill leaves it: each file missing, emptied, cut and
 * changed. Whatever it is, a store either has all that was acknowledged, or says that it has not, and never begins
 * anew.
 */
import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DamagedStoreError, type Store } from '@joinery/sync'
import { describe, expect, test, vi } from 'vitest'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { levelStore } from '../src/leveldb.ts'
import { sqliteStore } from '../src/sqlite.ts'
import { change, changesOf, write } from './store-helpers.ts'

const directory = temporaryDirectory()
let count = 0

const COMMITS = 60
const key = { tenant: 'tenant', id: 'doc' }
const expected = Array.from({ length: COMMITS }, (_, i) => textOf(i))

/** Some of it can be compressed, some cannot. */
function textOf(i: number): string {
  return `change ${i + 1} ${'pad '.repeat(50)}${createNoise(i)}`
}

function createNoise(seed: number): string {
  let value = seed + 1
  return Array.from({ length: 600 }, () => {
    value = (value * 48_271) % 2_147_483_647
    return (value % 36).toString(36)
  }).join('')
}

/** What a kill leaves of a store with so many commits. */
async function killedStore(open: (path: string) => Promise<Store>, name: string): Promise<string> {
  count += 1
  const [live, killed] = [join(directory, `${count}`, 'live'), join(directory, `${count}`, 'killed')]
  const store = await open(join(live, name))
  for (let i = 0; i < COMMITS; i += 1) await store.commit(change(key, i, textOf(i)))
  // LevelDB may replace files in the background, and a kill would not leave a mixture.
  await vi.waitFor(() => {
    const files = readdirSync(live, { recursive: true })
    rmSync(killed, { recursive: true, force: true })
    cpSync(live, killed, { recursive: true })
    expect(readdirSync(live, { recursive: true })).toEqual(files)
  }, patienceMs)
  await store.close()
  return killed
}

type Damage = readonly [name: string, harm: (file: string) => void]

function changed(part: number): Damage {
  return [
    `changed at ${part}`,
    (file) => {
      const bytes = readFileSync(file)
      const at = Math.min(bytes.length - 1, Math.floor(bytes.length * part))
      bytes.fill((bytes[at] as number) ^ 0x55, at, Math.min(at + 3, bytes.length))
      writeFileSync(file, bytes)
    },
  ]
}

const damages: readonly Damage[] = [
  ['missing', (file) => rmSync(file)],
  ['empty', (file) => truncateSync(file, 0)],
  ['cut', (file) => truncateSync(file, Math.floor(readFileSync(file).length / 2))],
  ['cut at its end', (file) => truncateSync(file, Math.max(0, readFileSync(file).length - 1))],
  ['zeros', (file) => writeFileSync(file, Buffer.alloc(readFileSync(file).length))],
  ...[0, 0.1, 0.3, 0.5, 0.7, 0.9, 0.99, 1].map(changed),
]

interface Found {
  readonly isWhole: boolean
  readonly said: string
}

async function openAgain(open: () => Promise<Store>): Promise<Found> {
  let store: Store
  try {
    store = await open()
  } catch (error) {
    return { isWhole: false, said: error instanceof DamagedStoreError ? error.message : '' }
  }
  try {
    const found = await changesOf(store, key)
    expect(found, 'nothing is changed, and nothing is missing in between').toEqual(expected.slice(0, found.length))
    const { missingSteps } = store.identity
    return { isWhole: found.length === COMMITS, said: missingSteps === undefined ? '' : `${missingSteps} missing` }
  } finally {
    await store.close()
  }
}

describe('LevelDB', () => {
  const open = (path: string) => levelStore({ path, limits: { writeBufferBytesMax: 65_536 } })

  test('whatever happens to one of its files is noticed', { timeout: 120_000 }, async () => {
    // Written twice, so that there are tables of before and a log of now.
    const killed = await killedStore(open, 'data')
    const files = readdirSync(join(killed, 'data', 'joinery-leveldb-1')).filter((name) => !/^LO/.test(name))
    expect(new Set(files.map((name) => name.replace(/\d+/, '')))).toEqual(
      new Set(['CURRENT', 'MANIFEST-', '.log', '.ldb']),
    )
    for (const name of files) {
      for (const [kind, harm] of damages) {
        const place = join(directory, 'harmed')
        cpSync(killed, place, { recursive: true })
        harm(join(place, 'data', 'joinery-leveldb-1', name))
        const before = readdirSync(join(place, 'data', 'joinery-leveldb-1')).filter((file) => !/^LO/.test(file))
        const { isWhole, said } = await openAgain(() => open(join(place, 'data')))
        expect(isWhole || said !== '', `${name} ${kind}`).toBe(true)
        if (said.includes('damaged')) {
          const after = readdirSync(join(place, 'data', 'joinery-leveldb-1')).filter((file) => !/^LO/.test(file))
          expect(after, `${name} ${kind}: all is left as it was`).toEqual(before)
        }
        rmSync(place, { recursive: true })
      }
    }
  })

  test('a directory that lost its database is no new store', async () => {
    const killed = await killedStore(open, 'data')
    rmSync(join(killed, 'data', 'joinery-leveldb-1'), { recursive: true })
    expect((await openAgain(() => open(join(killed, 'data')))).said).toContain('joinery-leveldb-1 is missing')
  })

  test('a database whose making was interrupted is made again', async () => {
    const path = join(directory, 'interrupted')
    const store = await open(path)
    await store.close()
    const database = join(path, 'joinery-leveldb-1')
    for (const name of readdirSync(database)) if (!/^LO/.test(name)) rmSync(join(database, name))
    rmSync(join(path, 'fence'))
    writeFileSync(join(database, 'MANIFEST-000001'), 'half of it')
    const again = await open(path)
    await write(again, 1)
    await again.close()
  })
})

describe('SQLite', () => {
  const open = (path: string) => sqliteStore({ path, limits: { checkpointPagesMax: 20 } })

  test('whatever happens to one of its files is noticed', { timeout: 120_000 }, async () => {
    const killed = await killedStore(open, 'data.sqlite')
    const found: string[] = []
    for (const name of ['data.sqlite', 'data.sqlite-wal']) {
      for (const [kind, harm] of damages) {
        // Of bytes in the middle of values SQLite keeps no checksum.
        if (name === 'data.sqlite' && kind.startsWith('changed') && kind !== 'changed at 0') continue
        const place = join(directory, 'harmed')
        cpSync(killed, place, { recursive: true })
        harm(join(place, name))
        const { isWhole, said } = await openAgain(() => open(join(place, 'data.sqlite')))
        if (!isWhole && said === '') found.push(`${name} ${kind}`)
        rmSync(place, { recursive: true })
      }
    }
    expect(found).toEqual([])
  })
})
