/** Checks of the code that differs between platforms, for Node.js and browsers to run. Each returns what is wrong. */
import { xchacha20poly1305 } from '@noble/ciphers/chacha.js'
import { equalBytes } from '@noble/ciphers/utils.js'
import { toBytes, toText } from '../../src/encrypted/crypto/base64url.ts'
import { KeyPair, verify } from '../../src/encrypted/crypto/key-pair.ts'
import { decryptFastest } from '../../src/encrypted/crypto/xchacha.ts'

/** Returns bytes at an odd offset, as in an envelope. */
const series = (length: number): Uint8Array => Uint8Array.from({ length: length + 1 }, (_, i) => i * 251).subarray(1)

export async function cipherFaults(): Promise<string[]> {
  const faults: string[] = []
  for (const length of [1, 16_367, 16_368, 70_001]) {
    const [key, nonce, context, plain] = [series(32), series(24).reverse(), series(7), series(length)]
    const encrypted = { key, nonce, context, data: xchacha20poly1305(key, nonce, context).encrypt(plain) }
    for (const [name, bytes] of Object.entries(encrypted)) {
      for (const at of [0, -1]) {
        const altered = { ...encrypted, [name]: bytes.with(at, bytes.at(at)! ^ 1) }
        if (await decryptFastest(altered)) faults.push(`${length} bytes: accepts a change of ${name}[${at}]`)
      }
    }
    const result = await decryptFastest(encrypted)
    if (result?.constructor !== Uint8Array || !equalBytes(result, plain)) faults.push(`${length} bytes: wrong result`)
  }
  return faults
}

export async function signatureFaults(): Promise<string[]> {
  const pair = new KeyPair(series(32))
  const faults: string[] = []
  for (const message of [60_000, 65_535, 200_000].map(series)) {
    const signature = pair.signature(message)
    if (!(await verify(pair.sign, message, signature))) faults.push(`${message.length} bytes: rejects the signature`)
    if (await verify(pair.sign, message.with(0, 0), signature)) faults.push(`${message.length} bytes: accepts a change`)
  }
  return faults
}

export function base64Faults(): string[] {
  const characters = Array.from({ length: 0x180 }, (_, code) => String.fromCharCode(code))
  const foreign = [...characters.filter((each) => /[^\w-]/.test(each)), '\ud841', '==', '    ']
  return [1, 2, 3, 4, 5, 6, 198, 199, 200].flatMap((length) => {
    const text = toText(series(length))
    const places = [0, 1, text.length >> 1, -3, -2, -1, text.length]
    const malformed = places.flatMap((at) =>
      foreign.flatMap((each) => [0, 1].map((replaced) => text.slice(0, at) + each + text.slice(at).slice(replaced))),
    )
    const withUnusedBit = length % 3 === 0 ? `${text}B` : `${text.slice(0, -1)}B`
    const accepted = [...malformed, withUnusedBit].filter((each) => toBytes(each).length > 0)
    return equalBytes(toBytes(text), series(length)) ? accepted : [text]
  })
}
