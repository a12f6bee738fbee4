/**
 * Admission checks a change's author, type, dependencies and clock once, before the server stores it. No replica
 * rejects the change after that.
 */
import {
  applyRecords,
  type Change,
  type ChangeHeader,
  type ChangeRecord,
  CoreError,
  changedFields,
  type Doc,
  isMigration,
  isReservedActor,
  isSnapshot,
  openSnapshot,
  readChangeRecord,
  replicaOf,
  specOf,
} from '@joinery/core'
import { closureBy, isOutdated, isReadyFor } from '@joinery/core/internal'
import { type Principal, ROOT_FIELD, SessionRefusal, type Submission } from '@joinery/sync'
import { denial, isUnlimited, writeDenial } from '../permissions/permission.ts'
import { type Rights, roleToRecover } from '../permissions/rights.ts'
import type { DocumentType } from '../types.ts'
import type { Arrivals } from './arrivals.ts'
import type { Arrived } from './attributes.ts'
import { bindAuthor, checkAuthor, checkMigration, checkSeed } from './author.ts'
import type { Hooks } from './hooks.ts'
import type { BatchChecks } from './late-refusal.ts'
import { checkRecovery } from './lost-migrations.ts'
import { recover } from './recovery.ts'
import type { Room } from './room.ts'
import { checkTime, writeTimeMax } from './times.ts'

export interface Target {
  /** Id of the document. */
  readonly document: string
  readonly room: Room
}

export interface Rules {
  readonly principal: Principal
  readonly type: DocumentType
  readonly nowMs: number
  readonly driftMsMax: number
  readonly arrivals: Arrivals
  readonly rights: Rights
  readonly hooks: Hooks
  readonly full: SessionRefusal | undefined
  readonly submission: Pick<Submission, 'level' | 'isOnlySeed'>
}

/** The header of an applied change, or the dots recovered from a snapshot. */
export type Applied = ChangeHeader | readonly Arrived[]

interface ChangeRules extends Rules {
  /** The policy's refusal of this change, if any. */
  readonly denied?: SessionRefusal | undefined
}

/** Applies a permitted change. Returns undefined for a duplicate. Throws `SessionRefusal` without side effects. */
export function admit(
  doc: Doc,
  bytes: Uint8Array,
  rules: ChangeRules & Target,
  checks: BatchChecks,
): Applied | undefined {
  const timeMaxMicros = writeTimeMax(rules.nowMs)
  try {
    if (isSnapshot(bytes)) {
      if (rules.denied !== undefined) throw rules.denied
      // A snapshot contains other authors' changes, which the server cannot verify, so check the sender's role.
      refuse(denial(rules.rights.of(rules.principal), roleToRecover(rules.rights.exists)))
      const { fields, version } = openSnapshot(bytes)
      checkRecovery(doc, version, rules.submission.level !== undefined)
      rules.hooks.beforeApply(doc, { fields, isRecovery: true })
      const arrived = rules.room.admit(doc, bytes, () => recover(doc, bytes, { type: rules.type, timeMaxMicros }))
      return arrived.length === 0 ? undefined : arrived
    }
    const change = readChangeRecord(bytes)
    const { header } = change
    if (header.incarnation !== doc.incarnation) {
      throw new SessionRefusal('incarnation_mismatch', 'the change belongs to another incarnation of the document')
    }
    const isStored = header.first + header.length - 1 <= doc.known(header.actor)
    // A device may have kept another's change as unconfirmed. Refusing it would block the edits behind it.
    const isOthers = replicaOf(header.actor) !== rules.principal.node && !isReservedActor(header.actor)
    const isCopy = isStored && isOthers && !isForked(doc, change)
    if (!isCopy) checkAuthor(change, rules.principal, rules.arrivals)
    if (isStored) {
      checkSame(doc, change)
      applyRecords(doc, [change])
      return undefined
    }
    checkMigration(change, doc)
    if (rules.submission.isOnlySeed) checkSeed(change, doc)
    // Checked after the duplicate test, so that a previously admitted change is never refused.
    checkNew(doc, change, rules)
    const key = { tenant: rules.principal.tenant, id: rules.document }
    checks.before(bytes, () => rules.hooks.schemas?.checkEdit(key, doc, 'session'))
    if (!rules.room.admit(doc, bytes, () => applyRecords(doc, [change], { timeMaxMicros })).changed) return undefined
    checks.after(bytes)
    // Bind the actor immediately, because the next batch in this commit may come from someone else.
    bindAuthor(change, rules.principal, rules.arrivals)
    return header
  } catch (error) {
    throw error instanceof CoreError ? refusalOf(error) : error
  }
}

/** Checks a new change, as far as possible without applying it. Throws `SessionRefusal`. */
function checkNew(doc: Doc, change: ChangeRecord, rules: ChangeRules): void {
  if (rules.denied !== undefined) throw rules.denied
  checkPermission(change, rules)
  if (rules.full !== undefined) throw rules.full
  checkDependencies(doc, change)
  checkTime(doc, change.header, rules)
  checkFields(doc, change, rules)
  // This comes last, so that a page which has converted the change learns of any other reason.
  if (isOutdated(doc, change, rules.submission.level))
    throw new SessionRefusal('outdated', 'a newer release has migrated the document: reload the application')
}

function checkPermission(change: Change, { principal, rights, submission }: Rules): void {
  const permission = rights.of(principal)
  if (isUnlimited(permission)) return
  // Even an empty migration or seed keeps the real one from running.
  if (isMigration(change) || submission.isOnlySeed) refuse(denial(permission, 'writer'))
  const fields = changedFields(change).map(({ name }) => name)
  const closed = closureBy(change.header.actor)
  refuse(writeDenial(permission, closed ? [...fields, ...(closed.fields ?? ['*'])] : fields))
}

function refuse(reason: string | undefined): void {
  if (reason !== undefined) throw new SessionRefusal('permission_denied', reason)
}

/** Compares chain checksums to detect a fork at an actor's latest change, even if it is no longer in the log. */
function checkSame(doc: Doc, change: ChangeRecord): void {
  if (isForked(doc, change)) {
    throw new SessionRefusal(
      'forked',
      'this actor has already made a different change with the same counter: the client storage may have been copied',
    )
  }
}

function isForked(doc: Doc, { header: { actor, first, length }, check }: ChangeRecord): boolean {
  return first + length - 1 === doc.known(actor) && check !== doc.checkOf(actor)
}

/** Rejects a change with missing dependencies. Clients send changes in order, so the server never buffers any. */
function checkDependencies(doc: Doc, change: ChangeRecord): void {
  if (!isReadyFor(doc, change)) {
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
