// Release test: builds the stores of the last release from the history.
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createDatabase } from '@joinery/test-servers'
import { afterAll, expect, test } from 'vitest'
import * as today from '../../packages/storage/src/url.ts'
import { compressible, writeCompressible } from '../../packages/storage/test/golden/golden-content.mjs'
import { sql } from '../../packages/storage/test/postgres-helpers.ts'
import { root } from '../package/packages.mjs'
import { bundleRelease } from './bundle.ts'

const { key, snapshot } = compressible
const folder = mkdtempSync(join(tmpdir(), 'joinery-compressed-'))
const server = await createDatabase()
afterAll(async () => {
  await server.remove()
  rmSync(folder, { recursive: true })
})

const forNode = { platform: 'node', packages: 'external' } as const
symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
writeFileSync(join(folder, 'url.mjs'), await bundleRelease('6d19412f', "export * from '@joinery/storage/url'", forNode))
const released: typeof today = await import(join(folder, 'url.mjs'))
const open = ({ openStore, parseStoreUrl }: typeof today, url: string) => openStore(parseStoreUrl(url))

test.each(['sqlite', 'leveldb'])('the last release refuses a %s store once it is converted', async (kind) => {
  const url = `${kind}:${join(folder, kind)}`
  const before = await open(released, url)
  await writeCompressible(before)
  await before.close()
  const store = await open(today, url)
  expect(await store.snapshot(key)).toEqual(snapshot)
  await store.close()
  await expect(open(released, url)).rejects.toMatchObject({ code: 'STORE_FORMAT' })
})

test('PostgreSQL compresses on request, once the last release has closed the store', async () => {
  const compressing = new URL(server.url)
  compressing.searchParams.set('compress', 'true')
  const upgraded = await open(today, server.url)
  await writeCompressible(upgraded)
  const earlier = await open(released, server.url)
  await expect(open(today, compressing.href)).rejects.toMatchObject({ code: 'STORE_LOCKED' })
  expect(await earlier.snapshot(key)).toEqual(snapshot)
  await earlier.setValue('still', 'writes')
  await earlier.close()

  await expect.poll(() => open(today, compressing.href).then((store) => store.close())).toBeUndefined()
  const restarted = await open(today, server.url)
  await restarted.compact(key, snapshot, 1)
  expect(await sql(server.url, 'SELECT length(bytes) < 100 AS small FROM joinery.snapshots')).toEqual([{ small: true }])
  expect(await upgraded.snapshot(key)).toEqual(snapshot)
  expect(await upgraded.usage?.(key.tenant)).toEqual({ documents: 1, bytes: snapshot.bytes.length })
  await upgraded.setValue('still', 'writes')
  await expect(open(released, server.url)).rejects.toMatchObject({ code: 'STORE_FORMAT' })
  await Promise.all([upgraded.close(), restarted.close()])
})

test('an address with another value of compress is refused', () => {
  expect(() => today.parseStoreUrl('postgres:///joinery?compress=yes')).toThrow('expected compress=true')
})
