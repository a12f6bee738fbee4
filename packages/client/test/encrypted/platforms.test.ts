/** The platform's cipher and base64 decoder accept exactly what the portable ones do. */
import crypto from 'node:crypto'
import { xchacha20poly1305 } from '@noble/ciphers/chacha.js'
import { afterEach, expect, it, vi } from 'vitest'
import { base64Faults, cipherFaults } from './platforms.ts'

afterEach(() => void vi.restoreAllMocks())

it('compares with a library that gives the tag of draft-irtf-cfrg-xchacha-03, A.3.1', () => {
  const from = (first: number, length: number) => Uint8Array.from({ length }, (_, i) => first + i)
  const cipher = xchacha20poly1305(from(0x80, 32), from(0x40, 24), Uint8Array.of(...from(0x50, 4), ...from(0xc0, 8)))
  const text =
    "Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the future, sunscreen would be it."
  const tag = cipher.encrypt(Buffer.from(text)).subarray(-16)
  expect(Buffer.from(tag).toString('hex')).toBe('c0875924c1c7987947deafd8780acf49')
})

it.each([true, false])('decrypts only authentic data (Node.js has the cipher: %s)', async (hasCipher) => {
  if (!hasCipher) vi.spyOn(crypto, 'getCiphers').mockReturnValue([])
  const native = vi.spyOn(crypto, 'createDecipheriv')
  expect(await cipherFaults()).toEqual([])
  expect(native.mock.calls.length > 0).toBe(hasCipher)
})

it.each([true, false])('decodes only canonical base64url (with Buffer: %s)', (hasBuffer) => {
  if (!hasBuffer) vi.spyOn(process, 'getBuiltinModule').mockReturnValue(undefined)
  expect(base64Faults()).toEqual([])
})
