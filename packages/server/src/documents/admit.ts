/**
 * Admits the batches of one commit. A batch's changes are applied in order until one is refused. `policy/judge.ts` has
 * already evaluated the policy, and its refusals arrive with the batch.
 */
import { type ChangeHeader, type Doc, isReservedActor, isSnapshot, openChange, openSnapshot } from '@joinery/core'
import { type NewEntry, type Scheduler, SessionRefusal, type Submission, type Verdict } from '@joinery/sync'
import { type AuditEntry, entryBy } from '../audit/audit.ts'
import type { ServiceObserver } from '../metrics/observer.ts'
import { denial } from '../permissions/permission.ts'
import type { Permissions } from '../permissions/permissions.ts'
import { Rights } from '../permissions/rights.ts'
import type { Judgement } from '../policy/judge.ts'
import type { DocumentType } from '../types.ts'
import { type Applied, admit, type Rules, type Target } from './admit-change.ts'
import { Arrivals } from './arrivals.ts'
import {
  type Arrived,
  changeAttributes,
  documentAttributes,
  grantsOf,
  suspendedOf,
  writeEntryAttributes,
} from './attributes.ts'
import type { Hooks } from './hooks.ts'
import { BatchChecks } from './late-refusal.ts'
import { type LoadedDocument, residentDoc } from './loaded-document.ts'
import type { Outcome } from './outcome.ts'
import { hasWritten, isServerActor, type RecoveryTurn } from './recovery.ts'
import type { Room } from './room.ts'
import { successorOf } from './successor.ts'

/** Changes that a client sent together. */
export interface Batch {
  readonly submission: Submission
  /** The encoded changes, or a snapshot that recovers changes this server has lost. */
  readonly changes: readonly Uint8Array[]
  readonly judgement: Judgement
}

/** The result of admitting a batch, before its version is known. */
export type Decision = Omit<Verdict, 'version'>

export interface AdmitOptions {
  readonly scheduler: Scheduler
  readonly driftMsMax: number
  readonly observer: ServiceObserver | undefined
  readonly newDocument: (incarnation: string) => Doc
  readonly permissions: Permissions
  readonly hooks: Hooks
  /** Id of the document. */
  readonly document: string
  readonly room: Room
  /** The refusal to return if the tenant's storage quota is exhausted; otherwise undefined. */
  readonly full: SessionRefusal | undefined
  readonly recovery: Pick<RecoveryTurn, 'lostAuthors' | 'isGuest'>
  /** Returns whether saved versions or files may survive for an incarnation of a lost document. */
  readonly hasRemains?: ((incarnation: string) => boolean) | undefined
}

interface Admitted {
  /** The data to commit. `outcome.answer` returns the document's version after the commit. */
  readonly outcome: Outcome<number>
  /** One decision per batch, in order. */
  readonly decisions: readonly Decision[]
}

/** Applies the permitted changes of every batch. */
export function admitAll(
  loaded: LoadedDocument | undefined,
  batches: readonly Batch[],
  options: AdmitOptions,
): Admitted {
  const { scheduler, driftMsMax, observer, newDocument, permissions, document, full, recovery, hasRemains } = options
  const { lostAuthors } = recovery
  const { room, hooks } = options
  const roles = { grants: grantsOf(loaded?.head), suspended: suspendedOf(loaded?.head) }
  const rights = new Rights({ permissions, document, ...roles, exists: loaded !== undefined, recovery })
  const first = loaded === undefined ? firstOf(batches, rights) : undefined
  const type = loaded === undefined ? (first?.type as DocumentType) : documentAttributes(loaded.head).type
  const lossAt = loaded === undefined && lostAuthors !== undefined ? scheduler.nowMs() : undefined
  const doc = loaded === undefined ? first && afterLoss(newDocument(first.incarnation), lossAt) : loaded.doc
  // Surviving versions or files may be newer than the sender's copy, and the grants that protected them are lost.
  const isUnprotected = first !== undefined && hasRemains?.(first.incarnation) === true
  const arrivals = loaded?.doc === undefined ? new Arrivals() : loaded.arrivals
  const entries: NewEntry[] = []
  const sources: object[] = []
  const headers: (ChangeHeader | undefined)[] = []
  let closing: AuditEntry | undefined
  const nowMs = scheduler.nowMs()
  const time = new Date(nowMs).toISOString()
  const decisions = batches.map(({ submission, changes, judgement }) => {
    const { principal, source } = submission
    const by = { node: principal.node, time }
    const op = { type: 'change' } as const
    const attributes = changeAttributes(principal, time)
    const attributesOf = ({ actor }: ChangeHeader): string =>
      isReservedActor(actor) ? writeEntryAttributes({ ...by, op, by: principal.subject }) : attributes
    const recoveryOf = (arrived: readonly Arrived[]): string =>
      writeEntryAttributes({ ...by, op: { type: 'recovery' }, arrived })
    const rules = { document, room, principal, type, nowMs, driftMsMax, arrivals, rights, full, hooks, submission }
    return admitBatch(doc, { changes, judgement, rules }, (change, applied) => {
      const isChange = 'actor' in applied
      // A client can also restore a lost document by sending individual changes instead of a snapshot.
      const isFirst = loaded === undefined && entries.length === 0
      const authors = isChange ? (isFirst ? lostAuthors : undefined) : applied.map(([actor]) => actor)
      const isExplained = () =>
        options.hooks.losses?.hasAccessAt((isChange ? applied : openSnapshot(change)).timeMicros)
      const lost =
        authors === undefined || (isExplained() && (loaded !== undefined || !recovery.isGuest(principal)))
          ? undefined
          : authors
      const left =
        isFirst && isUnprotected
          ? rights.closeToAll()
          : lost &&
            rights.recovered(principal, {
              mayLackGrants: lost.some((actor) => isServerActor(actor, arrivals)),
              hasWritten: isChange || hasWritten(change, principal.node),
            })
      if (left) closing = entryBy(principal, { event: 'document closed', document, grants: left.access })
      rights.applied(principal)
      entries.push({ change, attributes: isChange ? attributesOf(applied) : recoveryOf(applied) })
      headers.push(isChange ? applied : undefined)
      sources.push(source)
    })
  })
  if (doc !== undefined && entries.length > 0 && doc.heads().length > 1) observer?.merged(entries.length, type)
  const isWhole = decisions.every(({ refusal }) => refusal === undefined)
  const answer: Outcome<number>['answer'] = ({ version }) => version
  const made = { doc: doc ?? newDocument(''), type, entries, access: rights.created, sources, headers, lossAt }
  // Suspending access depends on the stored grants, so after a conflict this commit must be recomputed.
  const closed = rights.closed && { ...rights.closed, audit: closing, isWhole: false }
  return { outcome: { answer, isWhole, ...made, ...closed }, decisions }
}

/** Gives a recovered document a new server actor. The old actor would reject its own lost changes as a fork. */
function afterLoss(doc: Doc, lossAt: number | undefined): Doc {
  if (lossAt === undefined) return doc
  return residentDoc(successorOf(doc.actor, lossAt), doc.incarnation)
}

interface FirstChange {
  readonly type: string
  readonly incarnation: string
}

/**
 * Returns a new document's type and incarnation, taken from the first permitted, readable change. Falls back to any
 * change, so that its sender gets a specific refusal.
 */
function firstOf(batches: readonly Batch[], rights: Rights): FirstChange | undefined {
  const filled = batches.filter(({ changes }) => changes.length > 0)
  const allowed = filled.filter(
    ({ judgement, submission: { principal } }) =>
      judgement[0] === undefined && denial(rights.of(principal), 'writer') === undefined,
  )
  for (const { submission, changes } of [...allowed, ...filled]) {
    const incarnation = incarnationOf(changes[0] as Uint8Array)
    if (incarnation !== undefined) return { type: submission.type, incarnation }
  }
  return filled[0] && { type: filled[0].submission.type, incarnation: '' }
}

/** The incarnation of a change or snapshot; undefined if it cannot be read. */
function incarnationOf(bytes: Uint8Array): string | undefined {
  try {
    return isSnapshot(bytes) ? openSnapshot(bytes).incarnation : openChange(bytes).header.incarnation
  } catch {
    // Ignore the error: `admit` parses the same bytes and reports why they are invalid.
    return undefined
  }
}

function admitBatch(
  doc: Doc | undefined,
  { changes, judgement, rules }: Pick<Batch, 'changes' | 'judgement'> & { readonly rules: Rules & Target },
  onApplied: (change: Uint8Array, applied: Applied) => void,
): Decision {
  let accepted = 0
  const checks = new BatchChecks()
  try {
    if (doc === undefined) throw new SessionRefusal('deleted', 'the document does not exist')
    for (const [i, change] of changes.entries()) {
      const applied = admit(doc, change, judgement[i] ? { denied: judgement[i], ...rules } : rules, checks)
      if (applied !== undefined) onApplied(change, applied)
      accepted += 1
    }
  } catch (refusal) {
    if (!(refusal instanceof SessionRefusal)) throw refusal
    checks.end()
    return { accepted, refusal }
  }
  checks.end()
  return { accepted }
}
