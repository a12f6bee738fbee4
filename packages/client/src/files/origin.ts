/**
 * A file's origin restricts where it may be uploaded. It names the incarnation that the file was added to and the
 * server-stored changes that this device has seen. The server must have that incarnation and those changes.
 */

import {
  type ActorId,
  isReservedActor,
  isSnapshot,
  openChange,
  openSnapshot,
  readBundle,
  replicaOf,
} from '@joinery/core'
import { blocksOf } from '@joinery/sync'
import type { SyncedDocument } from '../client/file-cipher.ts'
import type { ClientParts } from '../client/parts.ts'
import { hookOf } from '../common/features.ts'
import type { Document } from '../document/documents.ts'
import { actorsOf, type DocRecord } from '../local/records.ts'
import { OWN } from '../local/stored-log.ts'
import { cipherOf } from './cipher.ts'
import { isInOwnEdit } from './migrations/earlier-files.ts'
import type { KeptFile, Seen } from './storage.ts'
import { isSynced, type StoredCopy, storedCopy, storedRecord } from './stored-copy.ts'

export interface Origin {
  readonly incarnation: string
  readonly seen: Seen
}

type Dot = readonly [actor: ActorId, last: number]

/** Maximum number of actors of each kind in an origin, which must fit in the request URL. */
const ACTORS_MAX = { server: 24, own: 8, others: 4 }

export function openDocument({ documents }: ClientParts, id: string): Document | undefined {
  return [...documents.living].findLast((each) => each.id === id && each.isReady)
}

function syncedDocument(parts: ClientParts, id: string): SyncedDocument | undefined {
  const open = openDocument(parts, id)
  return open && (cipherOf(parts, id)?.carrier(open) ?? open)
}

/** Returns the `Origin` for a file added now. Undefined before the first sync, as the incarnation can still change. */
export async function presentOrigin(parts: ClientParts, id: string): Promise<Origin | undefined> {
  const { context } = parts
  const isForeign = ([actor]: Dot): boolean => replicaOf(actor) !== context.nodeId
  // What an open document shows of other devices may be provisional.
  const isCertain = (dot: Dot): boolean =>
    !hookOf(context.features, 'takesProvisional') || !isForeign(dot) || replicaOf(dot[0]) === 'server'
  const record = await storedRecord(context, id)
  const open = syncedDocument(parts, id)
  if (open?.replica.incarnation !== undefined) {
    const dots = [...open.replica.doc.version().entries()].filter(isCertain)
    const stored =
      open.status.pending === 0 && open.status.refused === 0 ? dots : [...dots.filter(isForeign), ...ownDots(record)]
    return { incarnation: open.replica.incarnation, seen: seenOf(stored, context.nodeId) }
  }
  const copy = await storedCopy(context, id)
  if (copy === undefined || !isSynced(copy)) return undefined
  const stored = [...receivedDots(copy).filter(isForeign), ...ownDots(copy.record)]
  return { incarnation: copy.head.incarnation, seen: seenOf(stored, context.nodeId) }
}

/** Returns whether the local copy contains all `seen` changes, and so can resend them if the server lost them. */
export async function isInCopy(parts: ClientParts, id: string, { incarnation, seen }: Origin): Promise<boolean> {
  const open = syncedDocument(parts, id)
  const copy = open?.replica.incarnation === undefined ? await storedCopy(parts.context, id) : undefined
  if ((copy?.head.incarnation ?? open?.replica.incarnation) !== incarnation) return false
  const dots = copy ? blocksOf(copy).flatMap(dotsIn) : [...(open?.replica.doc.version().entries() ?? [])]
  return Object.entries(seen).every(([actor, last]) => dots.some((dot) => dot[0] === actor && dot[1] >= last))
}

/** Returns a file's `Origin`, extended with changes seen since the file was added. Defaults to `present`. */
export function originOf(file: KeptFile, present: Origin | undefined, nodeId: string): Origin | undefined {
  const { incarnation, seen = {} } = file
  if (incarnation === undefined) return present?.incarnation === file.upload?.movedFrom ? undefined : present
  const later = incarnation === present?.incarnation ? present.seen : {}
  return { incarnation, seen: seenOf([...Object.entries(seen), ...Object.entries(later)] as unknown as Dot[], nodeId) }
}

/**
 * Returns whether a file with no `Origin` provably belongs to the current local copy of its document. An unsent file
 * always does. An uploaded one may belong to an earlier incarnation.
 */
export async function belongsToCopy({ context }: ClientParts, file: KeptFile): Promise<boolean> {
  if (file.upload !== undefined && !file.upload.isAgain) return true
  // Earlier releases recorded no `Origin`. Accept their files if the local copy has never been replaced.
  if (file.seen === undefined && (await storedRecord(context, file.document))?.generation === 0) return true
  return isInOwnEdit(context, file)
}

/** Builds a version vector limited to `ACTORS_MAX`. Prefers the newest server actors, which write all grants. */
function seenOf(dots: readonly Dot[], nodeId: string): Seen {
  const latest = new Map<ActorId, number>()
  for (const [actor, last] of dots) {
    // Skip seeds and migrations, which every device generates itself.
    if (!isReservedActor(actor) && last > (latest.get(actor) ?? 0)) latest.set(actor, last)
  }
  const room = { ...ACTORS_MAX }
  const fits = ([actor]: Dot): boolean => {
    const replica = replicaOf(actor)
    const kind = replica === 'server' ? 'server' : replica === nodeId ? 'own' : 'others'
    room[kind] -= 1
    return room[kind] >= 0
  }
  return Object.fromEntries([...latest].sort(([a], [b]) => (a < b ? 1 : -1)).filter(fits))
}

function ownDots(record: DocRecord | undefined): Dot[] {
  return actorsOf(record).map(({ actor, stored }) => [actor, stored])
}

function receivedDots({ snapshot, log }: StoredCopy): Dot[] {
  return blocksOf({ snapshot, log: log.filter(({ attributes }) => attributes !== OWN) }).flatMap(dotsIn)
}

/** @param block a snapshot, or a bundle of changes. */
function dotsIn(block: Uint8Array): Dot[] {
  if (block.length === 0) return []
  if (isSnapshot(block)) return [...openSnapshot(block).version.entries()]
  return changesIn(block).map((change) => {
    const { actor, first, length } = openChange(change).header
    return [actor, first + length - 1]
  })
}

function changesIn(block: Uint8Array): readonly Uint8Array[] {
  try {
    return readBundle(block)
  } catch {
    // Not a bundle, so treat it as a single change. `openChange` throws later if it is invalid.
    return [block]
  }
}
