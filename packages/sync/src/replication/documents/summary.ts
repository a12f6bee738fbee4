/** The summary stored with each document, which lets a node start without loading all of its documents. */
import { type Hash64, type HashKey, hash64, hashText, readHash } from '../hash64.ts'
import type { StagedPart } from './parts.ts'
import type { DocumentReplica } from './replica.ts'

const NOTHING = new Uint8Array(0)

/** Summary flags. `s`: all changes are signed; `f`: fork proofs are stored; `e`: the document is deleted. */
export const SIGNED = 's'
export const FORKED = 'f'
const DELETED = 'e'

/** Encodes the frontier hash that a replica will have once `parts` are durable, or its digest item if it is deleted. */
export function summaryOf(key: HashKey, replica: DocumentReplica, parts: readonly StagedPart[]): string {
  if (replica.tombstone !== undefined) return `${keyName(key)}.${hashText(replica.item())}.${DELETED}`
  const sum = `${keyName(key)}.${hashText(replica.sumWith(parts.flatMap(({ knows }) => knows)))}`
  const flags = replica.histories?.flags ?? ''
  if (replica.epoch > 0) return `${sum}.${flags}.${replica.epoch}`
  return flags === '' ? sum : `${sum}.${flags}`
}

/** Returns whether the summary says that all changes of the document are signed. */
export function isSignedSummary(summary: string | undefined): boolean {
  return summary?.split('.')[2]?.includes(SIGNED) ?? false
}

/** Returns whether the summary says that the stored parts include fork proofs. */
export function isForkedSummary(summary: string | undefined): boolean {
  return summary?.split('.')[2]?.includes(FORKED) ?? false
}

/** Returns the epoch in which the node began to store the document. */
export function readEpoch(summary: string): number {
  return Number(summary.split('.')[3] ?? 0)
}

/** Returns the hash in a summary, or undefined if it is missing or was computed with another key. */
export function readSummary(key: HashKey, summary: string | undefined): Hash64 | undefined {
  const [name, text = ''] = summary?.split('.') ?? []
  if (name !== keyName(key) || !/^[0-9a-f]{16}$/.test(text)) return undefined
  return readHash(text)
}

/** Returns the digest item from a deleted document's summary, or undefined if it has none. */
export function readDeleted(key: HashKey, summary: string | undefined): Hash64 | undefined {
  return summary?.split('.')[2] === DELETED ? readSummary(key, summary) : undefined
}

/** Identifies a key without revealing it. */
function keyName(key: HashKey): string {
  return hashText(hash64(key, NOTHING)).slice(0, 8)
}
