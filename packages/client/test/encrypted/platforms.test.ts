/** The cipher and the base64 decoder accept nothing but what was encrypted or encoded. */
import { xchacha20poly1305 } from '@noble/ciphers/chacha.js'
import { expect, it } from 'vitest'
import { decrypt, encrypt } from '../../src/encrypted/crypto/symmetric.ts'
import { base64Faults } from './platforms.ts'

const from = (first: number, length: number) => Uint8Array.from({ length }, (_, i) => first + i)

it('uses a library that gives the tag of draft-irtf-cfrg-xchacha-03, A.3.1', () => {
  const cipher = xchacha20poly1305(from(0x80, 32), from(0x40, 24), Uint8Array.of(...from(0x50, 4), ...from(0xc0, 8)))
  const text =
    "Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the future, sunscreen would be it."
  const tag = cipher.encrypt(Buffer.from(text)).subarray(-16)
  expect(Buffer.from(tag).toString('hex')).toBe('c0875924c1c7987947deafd8780acf49')
})

it.each([1, 70_001])('decrypts %i bytes only if they are authentic', (length) => {
  const [key, nonce, plain, context] = [from(1, 32), from(2, 24), from(3, length), from(4, 7)]
  const given: Parameters<typeof decrypt> = [key, nonce, encrypt(key, nonce, plain, context), context]
  expect(decrypt(...given)).toEqual(plain)
  for (const [i, bytes] of given.entries()) {
    for (const at of [0, -1]) {
      expect(decrypt(...(given.with(i, bytes.with(at, bytes.at(at)! ^ 1)) as typeof given))).toBeUndefined()
    }
  }
})

it('decodes only canonical base64url', () => {
  expect(base64Faults()).toEqual([])
})
