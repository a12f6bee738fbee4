/**
 * Admission checks a change's author, type, dependencies and clock once, before the server stores it. No replica
 * rejects the change after that. `policy/judge.ts` has already evaluated the policy, and its refusals arrive with the
 * batch. A batch's changes are applied in order until one is refused.
 */
import {
  applyRecords,
  type Change,
  type ChangeHeader,
  type ChangeRecord,
  CoreError,
  changedFields,
  Doc,
  isReservedActor,
  isSnapshot,
  openChange,
  openSnapshot,
  readChangeRecord,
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
import {
  type Arrived,
  changeAttributes,
  documentAttributes,
  grantsOf,
  suspendedOf,
  writeEntryAttributes,
} from './attributes.ts'
import { bindAuthor, checkAuthor, checkMigration } from './author.ts'
import type { Hooks } from './hooks.ts'
import { BatchChecks } from './late-refusal.ts'
import { type LoadedDocument, RESIDENT } from './loaded-document.ts'
import type { Outcome } from './outcome.ts'
import { hasWritten, isServerActor, type RecoveryTurn, recover } from './recovery.ts'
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
    const rules = { document, principal, type, nowMs, driftMsMax, arrivals, rights, full, hooks: options.hooks }
    return admitBatch(doc, { changes, judgement, rules }, (change, applied) => {
      const isChange = 'actor' in applied
      // A client can also restore a lost document by sending individual changes instead of a snapshot.
      const isFirst = loaded === undefined && entries.length === 0
      const lost = isChange ? (isFirst ? lostAuthors : undefined) : applied.map(([actor]) => actor)
      const left =
        isFirst && isUnprotected
          ? rights.closeToAll(principal)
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
  return new Doc({ actor: successorOf(doc.actor, lossAt), incarnation: doc.incarnation, ...RESIDENT })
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

type Target = Pick<AdmitOptions, 'document'>

interface Rules {
  readonly principal: Principal
  readonly type: DocumentType
  readonly nowMs: number
  readonly driftMsMax: number
  readonly arrivals: Arrivals
  readonly rights: Rights
  readonly hooks: Hooks
  readonly full: SessionRefusal | undefined
}

/** The header of an applied change, or the dots recovered from a snapshot. */
type Applied = ChangeHeader | readonly Arrived[]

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

interface ChangeRules extends Rules {
  /** The policy's refusal of this change, if any. */
  readonly denied?: SessionRefusal | undefined
}

/** Applies a permitted change. Returns undefined for a duplicate. Throws `SessionRefusal` without side effects. */
function admit(doc: Doc, bytes: Uint8Array, rules: ChangeRules & Target, checks: BatchChecks): Applied | undefined {
  const timeMaxMicros = timeMaxOf(rules)
  try {
    if (isSnapshot(bytes)) {
      if (rules.denied !== undefined) throw rules.denied
      // A snapshot contains other authors' changes, which the server cannot verify, so check the sender's role.
      refuse(denial(rules.rights.of(rules.principal), roleToRecover(rules.rights.exists)))
      rules.hooks.beforeApply(doc, { fields: openSnapshot(bytes).fields, isRecovery: true })
      const arrived = guarded(doc, bytes, rules, () => recover(doc, bytes, { type: rules.type, timeMaxMicros }))
      return arrived.length === 0 ? undefined : arrived
    }
    const change = readChangeRecord(bytes)
    const { header } = change
    if (header.incarnation !== doc.incarnation) {
      throw new SessionRefusal('incarnation_mismatch', 'the change belongs to another incarnation of the document')
    }
    checkAuthor(change, rules.principal, rules.arrivals)
    if (header.first + header.length - 1 <= doc.known(header.actor)) {
      checkSame(doc, change)
      applyRecords(doc, [change])
      return undefined
    }
    checkMigration(change, doc)
    // Checked after the duplicate test, so that a previously admitted change is never refused.
    checkNew(doc, change, rules)
    const key = { tenant: rules.principal.tenant, id: rules.document }
    const fields = () => changedFields(change).map(({ name }) => name)
    checks.before(bytes, () => rules.hooks.schemas?.checkEdit(key, doc, fields, 'session'))
    if (!guarded(doc, bytes, rules, () => applyRecords(doc, [change], { timeMaxMicros })).changed) return undefined
    checks.after(bytes)
    // Bind the actor immediately, because the next batch in this commit may come from someone else.
    bindAuthor(change, rules.principal, rules.arrivals)
    return header
  } catch (error) {
    if (error instanceof CoreError && error.code === 'CORE_TIME_AHEAD') tooFarAhead(rules)
    throw error instanceof CoreError ? refusalOf(error) : error
  }
}

function guarded<A>(doc: Doc, bytes: Uint8Array, { hooks, principal, document }: Rules & Target, apply: () => A): A {
  const { sizeGuard } = hooks
  return sizeGuard ? sizeGuard.admit({ tenant: principal.tenant, id: document }, doc, bytes, apply) : apply()
}

/** Checks a change that is not in `version`, as far as possible without applying it. Throws `SessionRefusal`. */
export function checkNew(doc: Doc, change: Change, rules: ChangeRules, version: Pick<Doc, 'known'> = doc): void {
  if (rules.denied !== undefined) throw rules.denied
  checkPermission(change, rules)
  if (rules.full !== undefined) throw rules.full
  checkDependencies(version, change.header)
  if (change.header.timeMicros > timeMaxOf(rules)) tooFarAhead(rules)
  checkFields(doc, change, rules)
}

const timeMaxOf = ({ nowMs, driftMsMax }: Rules): number => (nowMs + driftMsMax) * 1000

function checkPermission(change: Change, { principal, rights }: Rules): void {
  const permission = rights.of(principal)
  if (isUnlimited(permission)) return
  const fields = changedFields(change).map(({ name }) => name)
  refuse(writeDenial(permission, fields))
}

function refuse(reason: string | undefined): void {
  if (reason !== undefined) throw new SessionRefusal('permission_denied', reason)
}

/** Compares chain checksums to detect a fork at an actor's latest change, even if it is no longer in the log. */
function checkSame(doc: Doc, { header: { actor, first, length }, check }: ChangeRecord): void {
  if (first + length - 1 === doc.known(actor) && check !== doc.checkOf(actor)) {
    throw new SessionRefusal(
      'forked',
      'this actor has already made a different change with the same counter: the client storage may have been copied',
    )
  }
}

/** Rejects a change with missing dependencies. Clients send changes in order, so the server never buffers any. */
function checkDependencies(doc: Pick<Doc, 'known'>, header: ChangeHeader): void {
  const gap = header.first > doc.known(header.actor) + 1
  if (gap || header.deps.some(({ actor, counter }) => doc.known(actor) < counter)) {
    throw new SessionRefusal('missing_dependencies', 'the change depends on other changes that were not sent')
  }
}

/** Lets features check the changed fields. A single-type document accepts only its root field, of that type. */
function checkFields(doc: Doc, change: Change, { type, hooks }: Rules): void {
  const fields = changedFields(change)
  hooks.beforeApply(doc, { fields, isRecovery: false })
  if (type === 'doc') return
  const { tag } = specOf(type)
  for (const field of fields) {
    if (field.name !== ROOT_FIELD || field.tag !== tag) {
      throw new SessionRefusal(
        'schema_mismatch',
        `a document of type "${type}" must have a single root field of that type`,
      )
    }
  }
}

function tooFarAhead({ driftMsMax }: Rules): never {
  throw new SessionRefusal('clock_skew', `a change is timestamped more than ${driftMsMax} ms ahead of the server clock`)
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
