/** Checks of the code that differs between platforms, for Node.js and browsers to run. Each returns what is wrong. */
import { equalBytes } from '@noble/ciphers/utils.js'
import { toBytes, toText } from '../../src/encrypted/crypto/base64url.ts'
import { KeyPair, verify } from '../../src/encrypted/crypto/key-pair.ts'

/** Returns bytes at an odd offset, as in an envelope. */
const series = (length: number): Uint8Array => Uint8Array.from({ length: length + 1 }, (_, i) => i * 251).subarray(1)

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
