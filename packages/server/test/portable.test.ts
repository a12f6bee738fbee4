/** The replacements for Node's modules give the same results, some of which are stored. */
import { createHash } from 'node:crypto'
import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { percentDecoded } from '../src/percent-decoded.ts'

test.each([true, false])('sha256 equals that of Node (node:crypto available: %s)', async (isAvailable) => {
  const lookup = vi.spyOn(process, 'getBuiltinModule')
  onTestFinished(() => lookup.mockRestore())
  if (!isAvailable) lookup.mockReturnValue(undefined)
  vi.resetModules()
  const { sha256 } = await import('../src/sha256.ts')
  const isEqual = (text: string, bytes: Uint8Array): boolean =>
    sha256('base64url', text, bytes) === createHash('sha256').update(text).update(bytes).digest('base64url')
  await fc.assert(fc.property(fc.string({ unit: 'binary' }), fc.uint8Array({ size: 'medium' }), isEqual), { seed: 1 })
})

test('percentDecoded inverts encodeURIComponent, and tolerates malformed input', async () => {
  const roundTrips = (text: string): boolean => percentDecoded(encodeURIComponent(text)) === text
  await fc.assert(fc.property(fc.string({ unit: 'binary' }), roundTrips), { seed: 1 })
  expect(percentDecoded('größe+100%_%c3%A4%ff%2')).toBe('größe+100%_ä\ufffd%2')
})
