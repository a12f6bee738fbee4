/** Reads a stored document and chooses the actor for further edits. */
import { type ActorId, openChange } from '@joinery/core'
import type { DocumentKey, LogEntry, Position } from '@joinery/sync'
import { blocksOf } from '@joinery/sync/internal/device'
import type { ClientContext } from '../client/context.ts'
import type { OpenStorage } from '../client/storage-provider.ts'
import type { LogWriter } from './log-writer.ts'
import {
  type DocRecord,
  documentKey,
  type ParkedEdit,
  parkedPrefix,
  readParked,
  readRecord,
  recordName,
} from './records.ts'
import type { LogStart } from './stored-document.ts'
import { freeGeneration, OWN, readPosition, readStored } from './stored-log.ts'

/** Granularity of the last-opened time in a document's record. */
const OPENED_MS = 86_400_000

export interface LoadOptions {
  readonly id: string
  readonly context: ClientContext
  /** A new actor, used if the previous one cannot be reused. */
  readonly drawn: ActorId
  /** Whether this tab has already used `drawn` while another tab was the leader. */
  readonly isTakingOver: boolean
  /** Tries to claim the previous actor, and resolves to true on success. If omitted, reuse is always allowed. */
  readonly claim?: ((actor: ActorId) => Promise<boolean>) | undefined
}

export interface LoadedReplica {
  readonly log: LogStart
  /** The scope that the document was read from. The current user may have changed since. */
  readonly scope: string
  /** The document's record as read from the storage, before any updates. */
  readonly found: DocRecord | undefined
  /** The encoded snapshot and log entries, for `SchemaDoc.load`. */
  readonly parts: readonly Uint8Array[]
  /** The local changes among `parts` that the server has not stored. */
  readonly pending: readonly Uint8Array[]
  readonly position: Position | undefined
  readonly parked: readonly ParkedEdit[]
  /** Changes that closed pages left in the write-ahead log. Some may already be in the storage. */
  readonly leftBehind: readonly Uint8Array[]
}

export async function loadReplica({ store, epoch }: OpenStorage, options: LoadOptions): Promise<LoadedReplica> {
  const { id, context, drawn, claim } = options
  const { scope, host } = context
  // Read the write-ahead log first: once an actor is claimed, its entries appear to belong to an open page.
  const leftBehind = (await context.writeAhead?.leftBehind(scope, id)) ?? []
  const text = await store.value(recordName(scope, id))
  const found = text === undefined ? undefined : readRecord(text)
  const wanted = found && (found.epoch !== epoch || mayBeUnfinished(found.actor, leftBehind) ? drawn : found.actor)
  const isOther = options.isTakingOver || (wanted && (await claim?.(wanted))) === false || wanted === drawn
  const timed = found === undefined ? context.clock.isKnown : found.timed === true
  const record = { ...continued(found, epoch, drawn, isOther), timed, openedAtMs: host.nowMs() }
  const keyOf = (generation: number): DocumentKey => documentKey(scope, id, generation)
  const stored = await readStored(store, keyOf(record.generation))
  // After `client.forget`, start a new generation (stored copy). The document may still exist on the server.
  const isForgotten = stored?.head.deleted === true
  const generation = isForgotten ? await freeGeneration(store, keyOf, record.generation + 1) : record.generation
  const { snapshot, log } = stored?.content ?? { snapshot: undefined, log: [] }
  const parked = await store.values(parkedPrefix(scope, id))
  return {
    log: {
      store,
      record: { ...record, generation },
      version: isForgotten ? 0 : (stored?.head.version ?? 0),
      entries: log.length,
      bytes: log.reduce((sum, { change }) => sum + change.length, 0),
    },
    scope,
    found,
    parts: blocksOf({ snapshot, log }),
    pending: log.filter((entry) => isPending(entry, record)).map(({ change }) => change),
    position: positionOf(log) ?? (snapshot && readPosition(snapshot.attributes)),
    parked: parked.flatMap(({ value }) => readParked(value)),
    leftBehind,
  }
}

/**
 * Returns whether an actor's write-ahead changes have dependencies or gaps, and so may fail to load with the stored
 * content. They would then need to be applied later, but a document rejects incoming changes by its own actor.
 */
function mayBeUnfinished(actor: ActorId, leftBehind: readonly Uint8Array[]): boolean {
  const headers = leftBehind.map((bytes) => openChange(bytes).header)
  const isRun = headers.every((header, i) => {
    const end = header.first + header.length
    return header.actor === actor && header.deps.length === 0 && end === (headers[i + 1]?.first ?? end)
  })
  return !isRun && headers.some((header) => header.actor === actor)
}

/** Saves the last-opened time. Also saves a new actor before its first use, so no later storage epoch reuses it. */
export function noteOpening(log: LogWriter, found: DocRecord | undefined): void {
  const { actor, openedAtMs = 0 } = log.record
  if (found === undefined) return
  if (found.actor !== actor) void log.save()
  else if (openedAtMs - (found.openedAtMs ?? 0) > OPENED_MS) log.mark({})
}

/** Returns whether the server has ever stored any part of the document. */
export function isSynced({ log, parts, pending }: LoadedReplica): boolean {
  return parts.length > pending.length || log.record.stored > 0
}

/** Returns the record to continue with. Switches to a new actor if the storage may have lost or forked changes. */
function continued(found: DocRecord | undefined, epoch: string, drawn: ActorId, isOther: boolean): DocRecord {
  if (found === undefined) return { generation: 0, actor: drawn, epoch, stored: 0, former: [] }
  if (found.epoch === epoch && (!isOther || found.actor === drawn)) return found
  const before = { actor: found.actor, stored: found.stored, epoch: found.epoch }
  const former = [...found.former.filter(({ actor }) => actor !== drawn), before]
  const stored = found.former.find(({ actor }) => actor === drawn)?.stored ?? 0
  return { ...found, actor: drawn, epoch, stored, former }
}

export function isPending({ attributes, change }: LogEntry, record: DocRecord): boolean {
  if (attributes !== OWN) return false
  const { actor, first, length } = openChange(change).header
  const stored = actor === record.actor ? record.stored : record.former.find((each) => each.actor === actor)?.stored
  return first + length - 1 > (stored ?? 0)
}

function positionOf(entries: readonly LogEntry[]): Position | undefined {
  for (const { attributes } of entries.toReversed()) {
    const position = readPosition(attributes)
    if (position !== undefined) return position
  }
  return undefined
}
