import { randomBytes } from 'node:crypto'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { Doc, defineSchema, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { describe, expect, test, vi } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { compressed, decompressed, HEADER_BYTES, MARKER, PLAIN_BYTES_MAX } from '../src/common/compression.ts'
import { zlibCodec } from '../src/common/zlib-codec.ts'
import { streamCodec } from '../src/indexeddb/migrations/stream-codec.ts'
import { levelStore } from '../src/leveldb.ts'
import { nodeDriver } from '../src/sqlite/driver.ts'
import { sqliteStore } from '../src/sqlite.ts'
import { compressible, writeCompressible } from './golden/golden-content.mjs'
import { expectGolden } from './store-helpers.ts'

const { key, snapshot } = compressible
const isDamaged = { code: 'STORE_DAMAGED', record: { type: 'snapshot', ...key } }
const directory = temporaryDirectory()
const newPath = () => join(directory, randomBytes(6).toString('hex'))

function withLength(bytes: Uint8Array, length: number): Uint8Array {
  new DataView(bytes.buffer).setUint32(MARKER.length, length)
  return bytes
}

describe.each([
  ['zlib', zlibCodec],
  ['streams', { ...zlibCodec, ...streamCodec }],
])('%s', (_, codec) => {
  test('reads what zlib wrote', async () => {
    const bytes = new TextEncoder().encode(randomBytes(50_000).toString('hex'))
    const stored = await compressed(zlibCodec, { ...snapshot, bytes })
    expect(stored.bytes.length).toBeLessThan(60_000)
    expect(Buffer.compare((await decompressed(codec, key, stored)).bytes, bytes)).toBe(0)
  })

  test('leaves bytes that would grow', async () => {
    const noise = { ...snapshot, bytes: randomBytes(1_000) }
    expect(await compressed(codec, noise)).toBe(noise)
  })

  test.each<[string, (bytes: Uint8Array) => Uint8Array]>([
    ['a changed byte', (bytes) => bytes.with(30, bytes[30]! ^ 1)],
    ['a missing end', (bytes) => bytes.slice(0, -2)],
    ['a missing stream', (bytes) => bytes.slice(0, HEADER_BYTES)],
    ['a length of zero', (bytes) => withLength(bytes, 0)],
    ['a length that is too small', (bytes) => withLength(bytes, 4_999)],
    ['a length that is too large', (bytes) => withLength(bytes, 5_001)],
  ])('reports %s', async (_, harm) => {
    const bytes = harm((await compressed(codec, snapshot)).bytes)
    await expect(decompressed(codec, key, { ...snapshot, bytes })).rejects.toMatchObject(isDamaged)
  })

  test('inflates no more than the header says, and nothing beyond the limit', async () => {
    const stored = await compressed(codec, snapshot)
    await expect(codec.inflate(stored.bytes.subarray(HEADER_BYTES), 4_999)).rejects.toThrow()
    withLength(stored.bytes, PLAIN_BYTES_MAX + 1)
    const inflate = vi.fn()
    await expect(decompressed({ ...codec, inflate }, key, stored)).rejects.toMatchObject(isDamaged)
    expect(inflate).not.toHaveBeenCalled()
  })
})

describe.each([
  { open: sqliteStore, before: 'format-3.sqlite', golden: 'format-5.sqlite' },
  { open: levelStore, before: 'leveldb-format-1', golden: 'leveldb-format-3' },
])('$golden', ({ open, before, golden }) => {
  function copied(name: string): string {
    const path = newPath()
    cpSync(new URL(`golden/${name}`, import.meta.url), path, { recursive: true })
    return path
  }

  test('stays readable', async () => {
    const store = await open({ path: copied(golden) })
    expect(await store.snapshot(key)).toEqual(snapshot)
    await store.close()
  })

  test('continues a released store, and closing waits for a compression', async () => {
    const path = copied(before)
    const store = await open({ path })
    await writeCompressible(store, Uint8Array.of(1))
    await Promise.all([store.compact(key, snapshot, 1), store.close()])
    const again = await open({ path })
    await expectGolden(again)
    expect(await again.snapshot(key)).toEqual(snapshot)
    await again.close()
  })

  test('returns plain bytes that look compressed as they were', async () => {
    const store = await open({ path: newPath() })
    const lookalike = await compressed(zlibCodec, snapshot)
    await writeCompressible(store, lookalike.bytes)
    expect(await store.snapshot(key)).toEqual(lookalike)
    await store.close()
  })
})

async function query(path: string, sql: string): Promise<unknown> {
  const database = nodeDriver.open(path)
  const rows = database.prepare(sql).all()
  database.close()
  return rows
}

test('SQLite compresses compacted and imported snapshots, and counts their plain size', async () => {
  const paths = [newPath(), newPath()] as const
  const [from, to] = [await sqliteStore({ path: paths[0] }), await sqliteStore({ path: paths[1] })]
  await writeCompressible(from)
  await to.importDocument({ head: (await from.head(key))!, snapshot, log: [] }, { arrival: 'now' })
  for (const store of [from, to]) {
    expect(await store.usage?.(key.tenant)).toEqual({ documents: 1, bytes: snapshot.bytes.length })
    await store.close()
  }
  for (const path of paths) {
    expect(await query(path, 'SELECT length(bytes) < 100 AS small FROM snapshots')).toEqual([{ small: 1 }])
  }
})

test('SQLite reads a compressed snapshot whose head has a damaged incarnation', async () => {
  const doc = new Doc({ schema: defineSchema({ body: text() }), incarnation: 'life-1', actor: newActor('anna') })
  doc.change(({ body }) => body.insert(0, 'again and '.repeat(500)))
  const path = newPath()
  const store = await sqliteStore({ path })
  await writeCompressible(store, doc.snapshot())
  await store.close()
  await query(path, "UPDATE documents SET incarnation = x'78'")
  const damaged = await sqliteStore({ path })
  expect(await damaged.snapshot(key)).toEqual({ ...snapshot, bytes: doc.snapshot() })
  await damaged.close()
})
