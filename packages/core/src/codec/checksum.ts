/**
 * MurmurHash3, 32 bits (Austin Appleby, public domain algorithm), for the chain of an actor's changes and for version hashes. It detects accidents,
 * not attacks; signed documents use SHA-256.
 */
export function checksum32(bytes: Uint8Array, seed = 0): number {
  return checksumOf(viewOf(bytes), 0, bytes.length, { length: 0, hash: seed | 0 })
}

/** A view of bytes for `checksumOf`, which reads four at once. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}

const scratch = /* @__PURE__ */ new Uint8Array(1024)
const scratchView = /* @__PURE__ */ viewOf(scratch)

/** The same, but valid only until the next call, and possibly longer: a small copy costs less than a new view. */
export function borrowView(bytes: Uint8Array): DataView {
  if (bytes.length > scratch.length) return viewOf(bytes)
  scratch.set(bytes)
  return scratchView
}

/** Bytes that many blocks begin with, hashed once for all of them. */
export interface HashedStart {
  readonly length: number
  readonly hash: number
}

/** Hashes whole words at the start of blocks. */
export function hashStart(view: DataView, from: number, to: number): HashedStart {
  const length = (to - from) & ~3
  return { length, hash: hashWords(view, from, from + length, 0) }
}

function hashWords(view: DataView, from: number, to: number, seed: number): number {
  let hash = seed
  for (let i = from; i < to; i += 4) {
    hash ^= scramble(view.getInt32(i, true))
    hash = (Math.imul((hash << 13) | (hash >>> 19), 5) + C3) | 0
  }
  return hash
}

/** The checksum of a part of a view, which can be kept for further checksums. @param start what the part begins with. */
export function checksumOf(view: DataView, from: number, to: number, start: HashedStart): number {
  const blocks = to - ((to - from) & 3)
  let hash = hashWords(view, from + start.length, blocks, start.hash)
  let tail = 0
  for (let i = to - 1; i >= blocks; i -= 1) tail = (tail << 8) | view.getUint8(i)
  hash ^= scramble(tail) ^ (to - from)
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}

/** Constants of the algorithm, as the signed integers that engines calculate with. */
const C1 = 0xcc9e2d51 | 0
const C2 = 0x1b873593
const C3 = 0xe6546b64 | 0

function scramble(word: number): number {
  const mixed = Math.imul(word, C1)
  return Math.imul((mixed << 15) | (mixed >>> 17), C2)
}
