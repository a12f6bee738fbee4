/** Format 3, in which kept versions have their own kind of line. */
import { readFileSync, writeFileSync } from 'node:fs'
import { companionPrefix, companionTenant } from '@joinery/sync/internal'
import { expect, test } from 'vitest'
import { sealed } from '../../src/archive/lines.ts'
import { archiveWithFiles, checkArchive, encodeArchive, readStore } from '../../src/archive.ts'
import { memoryStore } from '../../src/memory.ts'
import { collected, header, inChunks } from './encoding.ts'

const store = memoryStore()
for (const key of [
  { tenant: 'acme', id: 'plan' },
  { tenant: companionTenant('acme'), id: `${companionPrefix('plan')}0` },
]) {
  const entries = [{ change: Uint8Array.of(1), attributes: '{}' }]
  await store.commit({ key, kind: 'begin', expectedVersion: 0, incarnation: 'a', attributes: '{}', entries })
}

const archive = (content: 'documents' | 'everything') =>
  encodeArchive({ ...header, content }, readStore(store, { content }))
const textOf = async (chunks: AsyncIterable<Uint8Array>) => Buffer.concat(await collected(chunks)).toString()

test('an export with files matches the golden file, and is read whole', async () => {
  const piece = { name: 'a/b/record', bytes: Uint8Array.of(2) }
  const pieces = async function* () {
    yield piece
  }
  const text = await textOf(archiveWithFiles(archive('documents'), pieces()))
  const golden = new URL('../golden/archive-3.jsonl', import.meta.url)
  if (process.env.JOINERY_UPDATE_GOLDEN) writeFileSync(golden, text)
  expect(text).toBe(readFileSync(golden, 'utf8'))
  const read: unknown[] = []
  await checkArchive(() => inChunks(Buffer.from(text)), { onPiece: async (each) => void read.push(each) })
  expect(read).toEqual([piece])
})

test('a backup has the same content in format 1', async () => {
  const { totals } = await checkArchive(() => archive('documents'))
  expect(await textOf(archive('everything'))).toContain('"format":1')
  expect((await checkArchive(() => archive('everything'))).totals).toEqual(totals)
})

test.each([
  ['everything', 3],
  ['documents', 1],
] as const)('the lines of an archive of %s are refused in format %i', async (content, format) => {
  const [first, ...rest] = (await textOf(archive(content))).split('\n')
  const text = sealed({ ...JSON.parse(first!), sum: undefined, format }) + rest.join('\n')
  await expect(checkArchive(() => inChunks(Buffer.from(text)))).rejects.toThrow('expected a line of kind')
})
