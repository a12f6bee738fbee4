/**
 * Admission: author, type, dependencies and clock are checked once, where a change first becomes durable for others. No replica refuses a change after that.
 * The policy was asked before, by `policy/judge.ts`; its refusals arrive with the batch. The changes of a batch are applied in order until one is refused.
 */
import {
  type Change,
  type ChangeHeader,
  CoreError,
  changedFields,
  Doc,
  isReservedActor,
  isSnapshot,
  openChange,
  openSnapshot,
  readChange,
  specOf,
} from '@joinery/core'
import {
  type NewEntry,
  type Principal,
  ROOT_FIELD,
  type Scheduler,
  SessionRefusal,
  type Submission,
  type Verdict,
} from '@joinery/sync'
import { type AuditEntry, entryBy } from '../audit/audit.ts'
import type { ServiceObserver } from '../metrics/observer.ts'
import { denial, isUnlimited, writeDenial } from '../permissions/permission.ts'
import type { Permissions } from '../permissions/permissions.ts'
import { Rights, roleToRecover } from '../permissions/rights.ts'
import type { Judgement } from '../policy/judge.ts'
import type { DocumentType } from '../types.ts'
import { Arrivals } from './arrivals.ts'
import { type Arrived, documentAttributes, grantsOf, suspendedOf, writeEntryAttributes } from './attributes.ts'
import { bindAuthor, checkAuthor, checkMigration } from './author.ts'
import { type LoadedDocument, RESIDENT } from './loaded-document.ts'
import type { Outcome } from './outcome.ts'
import { hasWritten, isServerActor, type RecoveryTurn, recover } from './recovery.ts'
import { successorOf } from './successor.ts'

/** Changes that a client sent together. */
export interface Batch {
  readonly submission: Submission
  /** Or the snapshot that brings back what this server has lost. */
  readonly changes: readonly Uint8Array[]
  readonly judgement: Judgement
}

/** What became of a batch, before its version is known. */
export type Decision = Omit<Verdict, 'version'>

export interface AdmitOptions {
  readonly scheduler: Scheduler
  readonly driftMsMax: number
  readonly observer: ServiceObserver | undefined
  readonly newDocument: (incarnation: string) => Doc
  readonly permissions: Permissions
  /** Id of the document. */
  readonly document: string
  /** Why the tenant cannot store more; absent where it can. */
  readonly full: SessionRefusal | undefined
  readonly recovery: Pick<RecoveryTurn, 'lostAuthors' | 'isGuest'>
  /** For a missing document: whether kept versions or files of an incarnation may have outlived its grants. */
  readonly hasRemains?: ((incarnation: string) => boolean) | undefined
}

interface Admitted {
  /** The answer is the version after the commit. */
  readonly outcome: Outcome<number>
  /** One for each batch. */
  readonly decisions: readonly Decision[]
}

/** Applies the changes of all batches that are allowed. */
export function admitAll(
  loaded: LoadedDocument | undefined,
  batches: readonly Batch[],
  { scheduler, driftMsMax, observer, newDocument, permissions, document, full, recovery, hasRemains }: AdmitOptions,
): Admitted {
  const { lostAuthors } = recovery
  const roles = { grants: grantsOf(loaded?.head), suspended: suspendedOf(loaded?.head) }
  const rights = new Rights({ permissions, document, ...roles, exists: loaded !== undefined, recovery })
  const first = loaded === undefined ? firstOf(batches, rights) : undefined
  const type = loaded === undefined ? (first?.type as DocumentType) : documentAttributes(loaded.head).type
  const lossAt = loaded === undefined && lostAuthors !== undefined ? scheduler.nowMs() : undefined
  const doc = loaded === undefined ? first && afterLoss(newDocument(first.incarnation), lossAt) : loaded.doc
  // What remains may be later than the sender's copy, and the grants that protected it are lost.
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
    // Without a spread, which is slow if properties follow it.
    const attributes = writeEntryAttributes({ node: by.node, time, op, subject: principal.subject })
    const attributesOf = ({ actor }: ChangeHeader): string =>
      isReservedActor(actor) ? writeEntryAttributes({ ...by, op, by: principal.subject }) : attributes
    const recoveryOf = (arrived: readonly Arrived[]): string =>
      writeEntryAttributes({ ...by, op: { type: 'recovery' }, arrived })
    const rules = { principal, type, nowMs, driftMsMax, arrivals, rights, full }
    return admitBatch(doc, { changes, judgement, rules }, (change, applied) => {
      const isChange = 'actor' in applied
      // A lost document may also come back as single changes, from a client that sends no snapshot.
      const isFirst = loaded === undefined && entries.length === 0
      const lost = isChange ? (isFirst ? lostAuthors : undefined) : applied.map(([actor]) => actor)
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
  // Closing depends on the stored grants, so it is never repeated as it is.
  const closed = rights.closed && { ...rights.closed, audit: closing, isWhole: false }
  return { outcome: { answer, isWhole, ...made, ...closed }, decisions }
}

/** A lost document may have changes of this server's actor, which would refuse them as a fork of its own history. */
function afterLoss(doc: Doc, lossAt: number | undefined): Doc {
  if (lossAt === undefined) return doc
  return new Doc({ actor: successorOf(doc.actor, lossAt), incarnation: doc.incarnation, ...RESIDENT })
}

interface FirstChange {
  readonly type: string
  readonly incarnation: string
}

/** What a new document begins with: the first change that is allowed and readable, or else any, so that its sender is told why it is refused. */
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
    // `admit` reads the same bytes, and refuses them with the reason.
    return undefined
  }
}

interface Rules {
  readonly principal: Principal
  readonly type: DocumentType
  readonly nowMs: number
  readonly driftMsMax: number
  readonly arrivals: Arrivals
  readonly rights: Rights
  readonly full: SessionRefusal | undefined
}

/** The header of a change that was applied, or the dots that a snapshot brought back. */
type Applied = ChangeHeader | readonly Arrived[]

function admitBatch(
  doc: Doc | undefined,
  { changes, judgement, rules }: Pick<Batch, 'changes' | 'judgement'> & { readonly rules: Rules },
  onApplied: (change: Uint8Array, applied: Applied) => void,
): Decision {
  let accepted = 0
  try {
    if (doc === undefined) throw new SessionRefusal('deleted', 'the document does not exist')
    for (const [i, change] of changes.entries()) {
      const applied = admit(doc, change, { denied: judgement[i], ...rules })
      if (applied !== undefined) onApplied(change, applied)
      accepted += 1
    }
    return { accepted }
  } catch (refusal) {
    if (refusal instanceof SessionRefusal) return { accepted, refusal }
    throw refusal
  }
}

interface ChangeRules extends Rules {
  /** The refusal of the policy. */
  readonly denied: SessionRefusal | undefined
}

/** Applies a change if it is allowed; undefined if it was known. Throws `SessionRefusal`, and then nothing has changed. */
function admit(doc: Doc, bytes: Uint8Array, rules: ChangeRules): Applied | undefined {
  const timeMaxMicros = (rules.nowMs + rules.driftMsMax) * 1000
  try {
    if (isSnapshot(bytes)) {
      if (rules.denied !== undefined) throw rules.denied
      // It contains changes of others, and the server has to trust the client about them.
      refuse(denial(rules.rights.of(rules.principal), roleToRecover(rules.rights.exists)))
      const arrived = recover(doc, bytes, { type: rules.type, timeMaxMicros })
      return arrived.length === 0 ? undefined : arrived
    }
    const change = openChange(bytes)
    const { header } = change
    if (header.incarnation !== doc.incarnation) {
      throw new SessionRefusal('incarnation_mismatch', 'the change belongs to another incarnation of the document')
    }
    checkAuthor(change, rules.principal, rules.arrivals)
    if (header.first + header.length - 1 <= doc.known(header.actor)) {
      checkSame(doc, bytes, header)
      doc.apply(bytes)
      return undefined
    }
    checkMigration(change, doc)
    // Checked only now: a change that was once admitted is never refused.
    if (rules.denied !== undefined) throw rules.denied
    checkPermission(change, rules)
    if (rules.full !== undefined) throw rules.full
    checkDependencies(doc, header)
    if (header.timeMicros > timeMaxMicros) tooFarAhead(rules)
    checkFields(change, rules.type)
    if (!doc.apply(bytes, { timeMaxMicros }).changed) return undefined
    // At once, since the next batch of the same commit may come from somebody else.
    bindAuthor(change, rules.principal, rules.arrivals)
    return header
  } catch (error) {
    if (error instanceof CoreError && error.code === 'CORE_TIME_AHEAD') tooFarAhead(rules)
    throw error instanceof CoreError ? refusalOf(error) : error
  }
}

function checkPermission(change: Change, { principal, rights }: Rules): void {
  const permission = rights.of(principal)
  if (isUnlimited(permission)) return
  const fields = changedFields(change).map(({ name }) => name)
  refuse(writeDenial(permission, fields))
}

function refuse(reason: string | undefined): void {
  if (reason !== undefined) throw new SessionRefusal('permission_denied', reason)
}

/** The log of recovered changes is gone, but the last change of each actor can still be distinguished from another one. */
function checkSame(doc: Doc, bytes: Uint8Array, { actor, first, length }: ChangeHeader): void {
  if (first + length - 1 === doc.known(actor) && readChange(bytes).check !== doc.checkOf(actor)) {
    throw new SessionRefusal('forked', 'this actor has made another change here')
  }
}

/** Documents never hold changes that wait for others: the sender has what is missing, and sends in order. */
function checkDependencies(doc: Doc, header: ChangeHeader): void {
  const gap = header.first > doc.known(header.actor) + 1
  if (gap || header.deps.some(({ actor, counter }) => doc.known(actor) < counter)) {
    throw new SessionRefusal('missing_dependencies', 'the change depends on others that were not sent')
  }
}

/** A document of one type has one root field, which has that type. */
function checkFields(change: Change, type: DocumentType): void {
  if (type === 'doc') return
  const { tag } = specOf(type)
  for (const field of changedFields(change)) {
    if (field.name !== ROOT_FIELD || field.tag !== tag) {
      throw new SessionRefusal('schema_mismatch', `a document of type "${type}" has one root field of that type`)
    }
  }
}

function tooFarAhead({ driftMsMax }: Rules): never {
  throw new SessionRefusal('clock_skew', `a change is more than ${driftMsMax} ms ahead of this server`)
}

function refusalOf(error: CoreError): SessionRefusal {
  const options = { cause: error }
  switch (error.code) {
    case 'CORE_ACTOR_FORKED':
    case 'CORE_ACTOR_REUSED':
      return new SessionRefusal('forked', error.message, options)
    case 'CORE_LIMIT_EXCEEDED':
      return new SessionRefusal('payload_too_large', error.message, options)
    case 'CORE_INCARNATION_MISMATCH':
      return new SessionRefusal('incarnation_mismatch', error.message, options)
    default:
      return new SessionRefusal('malformed', error.message, options)
  }
}
