/**
 * 32-bit MurmurHash3 (Austin Appleby, public domain algorithm), used to chain an actor's changes and for version
 * hashes. It detects accidental corruption, not attacks; signed documents use SHA-256.
 */
import { viewOf } from './words.ts'

/** MurmurHash3 constants, as signed 32-bit integers so that engines use integer arithmetic. */
const C1 = 0xcc9e2d51 | 0
const C2 = 0x1b873593
const C3 = 0xe6546b64 | 0

// Arrow functions are faster here: engines check a function declaration for reassignment on every call.
const scramble = (word: number): number => {
  const mixed = Math.imul(word, C1)
  return Math.imul((mixed << 15) | (mixed >>> 17), C2)
}

const mix = (hash: number, word: number): number => {
  const mixed = hash ^ scramble(word)
  return (Math.imul((mixed << 13) | (mixed >>> 19), 5) + C3) | 0
}

export function checksum32(bytes: Uint8Array, seed = 0): number {
  return checksumOf(viewOf(bytes), 0, bytes.length, { length: 0, hash: seed | 0 })
}

/** The hash state after a prefix that many blocks share, so that the prefix is hashed only once. */
export interface HashedStart {
  readonly length: number
  readonly hash: number
}

/** Hashes a shared prefix, rounded down to a multiple of four bytes. */
export function hashStart(view: DataView, from: number, to: number): HashedStart {
  const length = (to - from) & ~3
  let hash = 0
  for (let at = from; at < from + length; at += 4) hash = mix(hash, view.getInt32(at, true))
  return { length, hash }
}

/** Returns the checksum of a range in a reusable view. `start` is the already hashed prefix of that range. */
export function checksumOf(view: DataView, from: number, to: number, start: HashedStart): number {
  const tailAt = to - ((to - from) & 3)
  let hash = start.hash | 0
  for (let at = from + start.length; at < tailAt; at += 4) hash = mix(hash, view.getInt32(at, true))
  let tail = 0
  for (let at = to - 1; at >= tailAt; at -= 1) tail = (tail << 8) | view.getUint8(at)
  hash ^= scramble(tail) ^ (to - from)
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}
