import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { fromBase64 } from '../src/base64.ts'

test('reads what other programs write', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => {
      const text = Buffer.from(bytes).toString('base64')
      expect(fromBase64(text)).toEqual(bytes)
      expect(fromBase64(text.replaceAll('=', ''))).toEqual(bytes)
    }),
  )
})

test('refuses other text', () => {
  for (const text of ['a.b', 'ab-_', '===='])
    expect(() => fromBase64(text)).toThrow(expect.objectContaining({ code: 'CORE_DECODE_INVALID' }))
})
