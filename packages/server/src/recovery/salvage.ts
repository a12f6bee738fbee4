/** Rebuilds as much of a document as possible from its intact records. */
import { type ActorId, type ChangeHeader, Doc, isSnapshot, openChange, readChangeRecord } from '@joinery/core'
import { isReadyFor } from '@joinery/core/internal'
import { newActor } from '@joinery/core/system'
import type { LogEntry } from '@joinery/sync'
import { Arrivals } from '../documents/arrivals.ts'
import { arrivedWith, documentAttributes } from '../documents/attributes.ts'
import { noteArrival } from '../documents/loaded-document.ts'
import { readSnapshotAttributes } from '../documents/snapshot-attributes.ts'
import type { Remains } from './remains.ts'

export interface Salvage {
  readonly doc: Doc
  readonly arrivals: Arrivals
  /** Intact changes that depend on damaged ones, and are not in the document. */
  readonly blocked: readonly LogEntry[]
  /** Whether no content is lost, because only history or a rebuildable record is damaged. */
  readonly isComplete: boolean
  /** Whether a later recovery entry contains some of the lost data. It is unknown whether it contains all. */
  readonly isRefilled: boolean
}

/** Rebuilds a document. Returns undefined if it is deleted or its incarnation is unknown. */
export function salvage(remains: Remains): Salvage | undefined {
  const { head, snapshot, log } = remains
  const incarnation = (head ?? snapshot ?? log[0])?.incarnation
  if (incarnation === undefined || head?.deleted) return undefined
  // The document makes no changes, so any actor will do.
  const actor = newActor('repair')
  const doc = snapshot === undefined ? new Doc({ actor, incarnation }) : Doc.load(snapshot.bytes, { actor })
  const arrivals = snapshot === undefined ? new Arrivals() : readSnapshotAttributes(snapshot.attributes).arrivals
  const after = log.filter(({ version }) => version > (snapshot?.version ?? 0))
  // Changes that an earlier repair discarded do not count as blocked.
  const start = after.findIndex((entry) => isRepair(entry, remains)) + 1
  const note = (entry: LogEntry) => noteArrival(arrivals, entry)
  applyReady(doc, after.slice(0, start), note)
  const since = after.slice(start)
  let accounted = dotsIn(doc)
  const blocked = applyReady(doc, since, (entry) => {
    note(entry)
    accounted += dotsOf(entry)
  })
  const hasLaterRecovery = since.some(({ version, change }) => version > remains.lastLost && isSnapshot(change))
  const isRefilled = hasLaterRecovery && dotsIn(doc) > accounted
  return { doc, arrivals, blocked, isComplete: blocked.length === 0 && hasEverything(remains), isRefilled }
}

/** Whether an entry was written by the last repair, and so contains the whole document. */
function isRepair({ version }: LogEntry, { head }: Remains): boolean {
  const { repairedAt = 0 } = head === undefined ? {} : documentAttributes(head)
  return repairedAt > 0 && version === repairedAt + 1
}

const dotsIn = (doc: Doc): number => [...doc.version().entries()].reduce((sum, [, counter]) => sum + counter, 0)

/** The number of dots that an entry added to the document when it was stored. */
function dotsOf(entry: LogEntry): number {
  if (!isSnapshot(entry.change)) return openChange(entry.change).header.length
  return arrivedWith(entry).reduce((sum, [, first, last]) => sum + last - first + 1, 0)
}

function hasEverything(remains: Remains): boolean {
  const { head, snapshot, log, lastLost, isSnapshotLost, tombstone } = remains
  const { base = tombstone?.version ?? 0 } = head === undefined ? {} : documentAttributes(head)
  if (log.some((entry) => isRepair(entry, remains) && entry.version > lastLost)) return true
  if (snapshot !== undefined) return lastLost <= snapshot.version
  return lastLost === 0 && (!isSnapshotLost || log[0]?.version === base + 1)
}

/**
 * Applies the entries whose dependencies are present, and returns the rest. The log is in causal order, but blocked
 * entries are retried after each snapshot, which may contain their lost dependencies.
 * @param onApplied is called in log order.
 */
export function applyReady(doc: Doc, log: readonly LogEntry[], onApplied: (entry: LogEntry) => void): LogEntry[] {
  let blocked: LogEntry[] = []
  for (const entry of log) {
    if (!applyIfReady(doc, entry)) blocked.push(entry)
    else if (isSnapshot(entry.change)) blocked = blocked.filter((earlier) => !applyIfReady(doc, earlier))
  }
  const left = new Set(blocked)
  for (const entry of log) if (!left.has(entry)) onApplied(entry)
  return blocked
}

function applyIfReady(doc: Doc, { change }: LogEntry): boolean {
  const isReady = isSnapshot(change) || isReadyFor(doc, readChangeRecord(change))
  if (isReady) doc.apply(change)
  return isReady
}

type Dependency = readonly [actor: ActorId, counter: number]

function dependenciesOf({ actor, first, deps }: ChangeHeader): Dependency[] {
  return [[actor, first - 1], ...deps.map((dot): Dependency => [dot.actor, dot.counter])]
}

/** Returns, for each actor, the minimum counter that a device's copy needs to unblock all blocked changes. */
export function missingOf({ doc, blocked }: Salvage): ReadonlyMap<ActorId, number> {
  const known = new Map(doc.version().entries())
  const missing = new Map<ActorId, number>()
  for (const { change } of blocked) {
    const { header } = openChange(change)
    for (const [actor, counter] of dependenciesOf(header)) {
      if (counter > (known.get(actor) ?? 0)) missing.set(actor, Math.max(counter, missing.get(actor) ?? 0))
    }
    known.set(header.actor, header.first + header.length - 1)
  }
  return missing
}
