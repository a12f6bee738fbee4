/**
 * The checksums of stored records. They are part of every stored format, so their definition never changes.
 *
 * A checksum also covers the record's key, so a misplaced record is detected too. An adapter stores the checksum beside
 * the record and returns both; `checked-reads.ts` compares them.
 */
import type { DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'

/** An unverified record from an adapter. Records from earlier releases or the memory store have no checksum. */
export type Unchecked<T> = T & { readonly checksum?: number | undefined }

const OFFSET_BASIS = 0x811c9dc5
const PRIME = 0x01000193

/** 32-bit FNV-1a with one step per byte or UTF-16 unit. Detects any change to a single byte or unit. */
export function checksum(numbers: readonly number[], texts: readonly string[], bytes?: Uint8Array): number {
  let hash = OFFSET_BASIS
  for (const number of numbers) hash = Math.imul(Math.imul(hash ^ number, PRIME) ^ (number / 2 ** 32), PRIME)
  for (const each of texts) {
    // Stores that keep text as UTF-8 replace lone surrogates in the same way.
    const text = each.toWellFormed()
    hash = Math.imul(hash ^ text.length, PRIME)
    for (let i = 0; i < text.length; i += 1) hash = Math.imul(hash ^ text.charCodeAt(i), PRIME)
  }
  if (bytes) for (let i = 0; i < bytes.length; i += 1) hash = Math.imul(hash ^ bytes[i]!, PRIME)
  return hash >>> 0
}

/** Returns a head's checksum: a hash plus the version, so that SQL can increment both without reading the head. */
export function headChecksum(head: DocumentHead): number {
  const { key, version, deleted, snapshotVersion, compactedVersion, incarnation, attributes } = head
  const numbers = [Number(deleted), snapshotVersion, compactedVersion]
  return checksum(numbers, [key.tenant, key.id, incarnation, attributes]) + version
}

export function entryChecksum({ key, version, position, incarnation, attributes, change }: LogEntry): number {
  return checksum([version, position], [key.tenant, key.id, incarnation, attributes], change)
}

/** Exceeds every ordinary checksum, so that a reader can tell the two forms apart. */
const MOVABLE = 2 ** 32

/** Like `entryChecksum`, but adds the position instead of hashing it, so that the database can assign the position. */
export function movableChecksum(entry: LogEntry): number {
  return MOVABLE + entryChecksum({ ...entry, position: 0 }) + entry.position
}

/** Returns an entry's checksum in the same form as the stored one. */
export function expectedChecksum(entry: Unchecked<LogEntry>): number {
  return (entry.checksum ?? 0) < MOVABLE ? entryChecksum(entry) : movableChecksum(entry)
}

export function snapshotChecksum(key: DocumentKey, snapshot: StoredSnapshot): number {
  const { version, incarnation, attributes, bytes } = snapshot
  return checksum([version], [key.tenant, key.id, incarnation, attributes], bytes)
}

export function receiptChecksum({ tenant, scope, key, requestHash, answer, expiresAtMs }: Receipt): number {
  return checksum(expiresAtMs === undefined ? [] : [expiresAtMs], [tenant, scope, key, requestHash, answer])
}

export function valueChecksum(name: string, value: string): number {
  return checksum([], [name, value])
}
