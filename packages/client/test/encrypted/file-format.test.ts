/** The format of encrypted files, against its specification. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { decryptFile, encryptFile } from '../../src/encrypted/files/format.ts'
import { fileReference } from '../../src/encrypted/files/references.ts'

const MIB = 1_048_576
const [document, key] = ['private/note', Uint8Array.from({ length: 32 }, (_, i) => i)]
const page = readFileSync(new URL('../../../../docs/protocol/encrypted-files.md', import.meta.url), 'utf8')
const encrypt = async (size: number) =>
  Buffer.from(await encryptFile({ document, key, size }, new Blob(['a'.repeat(size)])))

test.each([0, 5, MIB, MIB + 1])('a file of %i bytes matches its test vector', async (size) => {
  const bytes = await encrypt(size)
  const hash = createHash('sha256').update(bytes).digest('hex')
  expect(page).toContain(`| ${size} | \`${hash}\` |`)
  if (size === 5) expect(page).toContain(fileReference(document, hash, key))
  expect(await (await decryptFile({ document, key, size }, new Blob([bytes]))).text()).toBe('a'.repeat(size))
})

test('altered, reordered, missing and additional chunks are rejected', async () => {
  const size = 2 * MIB
  const bytes = await encrypt(size)
  const [first, second] = [bytes.subarray(0, MIB + 16), bytes.subarray(MIB + 16)]
  for (const chunks of [[first, second.with(7, second[7]! ^ 1)], [second, first], [first], [], [bytes, 'x']])
    await expect(decryptFile({ document, key, size }, new Blob(chunks))).rejects.toMatchObject({
      code: 'CLIENT_BAD_ANSWER',
    })
})
