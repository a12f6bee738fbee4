/**
 * Synchronous SHA-256 (FIPS 180-4) for short inputs. Browsers only offer an asynchronous API, and only in secure
 * contexts. The constants are computed from the primes, as the standard defines them.
 */

function firstPrimes(count: number): number[] {
  const primes: number[] = []
  for (let n = 2; primes.length < count; n += 1) if (primes.every((prime) => n % prime !== 0)) primes.push(n)
  return primes
}

/** Returns the first 32 bits of the fractional part of a number. */
function fractionOf(root: number): number {
  return ((root % 1) * 2 ** 32) | 0
}

const primes = firstPrimes(64)
const CONSTANTS = Int32Array.from(primes, (prime) => fractionOf(Math.cbrt(prime)))
const START = Int32Array.from(primes.slice(0, 8), (prime) => fractionOf(Math.sqrt(prime)))

function rotate(word: number, by: number): number {
  return (word >>> by) | (word << (32 - by))
}

/** Pads the message: appends a one bit, zeros, and the length in bits. */
function padded(bytes: Uint8Array): DataView {
  const blocks = Math.ceil((bytes.length + 9) / 64)
  const all = new Uint8Array(blocks * 64)
  all.set(bytes)
  all[bytes.length] = 0x80
  const view = new DataView(all.buffer)
  view.setUint32(all.length - 8, Math.floor(bytes.length / 2 ** 29))
  view.setUint32(all.length - 4, bytes.length << 3)
  return view
}

/** The message schedule of a block: 16 words of the message, and 48 derived from them. */
function scheduleOf(view: DataView, at: number): Int32Array {
  const words = new Int32Array(64)
  for (let i = 0; i < 16; i += 1) words[i] = view.getInt32(at + 4 * i)
  for (let i = 16; i < 64; i += 1) {
    const near = words[i - 2] as number
    const far = words[i - 15] as number
    const s0 = rotate(far, 7) ^ rotate(far, 18) ^ (far >>> 3)
    const s1 = rotate(near, 17) ^ rotate(near, 19) ^ (near >>> 10)
    words[i] = (words[i - 16] as number) + s0 + (words[i - 7] as number) + s1
  }
  return words
}

/** Mixes a block into the hash. */
function mix(hash: Int32Array, words: Int32Array): void {
  let [a, b, c, d, e, f, g, h] = Array.from(hash) as [number, number, number, number, number, number, number, number]
  for (let i = 0; i < 64; i += 1) {
    const s1 = rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)
    const choice = (e & f) ^ (~e & g)
    const first = (h + s1 + choice + (CONSTANTS[i] as number) + (words[i] as number)) | 0
    const s0 = rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)
    const majority = (a & b) ^ (a & c) ^ (b & c)
    h = g
    g = f
    f = e
    e = (d + first) | 0
    d = c
    c = b
    b = a
    a = (first + s0 + majority) | 0
  }
  for (const [i, word] of [a, b, c, d, e, f, g, h].entries()) hash[i] = (hash[i] as number) + word
}

export function sha256(bytes: Uint8Array): Uint8Array {
  const hash = START.slice()
  const view = padded(bytes)
  for (let at = 0; at < view.byteLength; at += 64) mix(hash, scheduleOf(view, at))
  const digest = new DataView(new ArrayBuffer(32))
  for (const [i, word] of hash.entries()) digest.setInt32(4 * i, word)
  return new Uint8Array(digest.buffer)
}
