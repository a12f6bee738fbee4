/**
 * The state that a request's author saw: the document at `since`, plus the earlier operations of its branch and of the
 * request itself. Removals affect only elements that existed by then, and indices refer to that state.
 */
import { type Container, counterpart, type Doc, type Observed, type Rga, type Text } from '@joinery/core'
import { IdList, type SeenIds } from '@joinery/sync'
import { documentAttributes } from '../../documents/attributes.ts'
import type { ExistingDocument } from '../../documents/loaded-document.ts'
import type { PastStates } from '../../documents/past-states.ts'
import { ServerError } from '../../errors.ts'
import type { DocumentType, Operation } from '../../types.ts'
import type { Past } from '../records/context.ts'
import { hasMigrationBeyond } from '../records/restore.ts'
import { setsContainer } from '../records/typed-values.ts'
import type { Branches } from './branches.ts'
import { type Parts, splitNewer } from './changed-targets.ts'
import { OfflineCopy } from './offline-copy.ts'
import { type Part, plan } from './plan.ts'
import { entersReplaced } from './replaced-json.ts'
import { isUnaffected, unchangedSince } from './unaffected.ts'
import { innermost, isPatch, overwritesRecord, setsRecord, targetOf } from './whole-values.ts'

export interface AuthorView {
  readonly observed: Observed | undefined
  readonly seenIds: ((sequence: Rga | Text) => SeenIds) | undefined
  readonly past: Past | undefined
  /** Returns the next operation, split into the groups of edits to apply. Call it once per operation. */
  readonly nextParts?: () => readonly Part[] | undefined
  /** A copy of the document at `since`, if an edit needs one. The other properties then refer to the copy. */
  readonly copy?: OfflineCopy
  /** The operations that apply to the current document, because the version at `since` is compacted but not needed. */
  readonly unaffected?: ReadonlySet<Operation>
  /** In a branch, whether an edit can be made on the copy although it does not need one. */
  readonly fitsCopy?: (edit: Operation) => boolean
  readonly split?: (op: Operation) => Parts
}

interface Request {
  readonly type: DocumentType
  readonly ops: readonly Operation[]
  readonly branch?: string | undefined
}

/** The view of an author who has seen the current document. */
const PRESENT: AuthorView = { observed: undefined, seenIds: undefined, past: undefined }

/** Builds the author's view at version `since`. Throws `SINCE_COMPACTED` or `PRECONDITION_FAILED`. */
export async function authorView(
  { pasts, branches }: { readonly pasts: PastStates; readonly branches: Branches },
  existing: ExistingDocument,
  since: number,
  request: Request,
): Promise<AuthorView> {
  const { head, doc } = existing
  if (since >= head.version) return PRESENT
  const branch = request.branch === undefined ? undefined : await branches.open(existing, request.branch, since)
  if (request.branch !== undefined && branch === undefined) return PRESENT
  const setsValue = (op: Operation): boolean => setsContainer(targetOf(doc, request.type, op), innermost(op))
  const isNeeded = !branch && (needsPast(request) || request.ops.some(setsValue))
  const past = isNeeded ? (await pasts.at(head, since))?.doc : branch?.seen
  const hadArrived = arrivedAt(existing, since)
  const saw: Observed['sees'] = (dot) => (branch?.seen ? dot.counter <= branch.seen.known(dot.actor) : hadArrived(dot))
  const isMergeable = past !== undefined && !hasMigrationBeyond(doc, past)
  const parts = isMergeable ? plan(doc, past, request.type, request.ops) : []
  const unaffected = isMergeable ? undefined : unaffectedOf(request, doc, past, saw)
  const copy =
    past && (branch || parts.flat().some(({ isOnCopy }) => isOnCopy))
      ? new OfflineCopy(doc, past, { previous: branch?.copy })
      : undefined
  if (branch) branch.copy = copy
  const own = doc.version().get(doc.actor.id)
  const isOwn: Observed['sees'] = ({ actor, counter }) =>
    actor === copy?.doc.actor.id || (actor === doc.actor.id && counter > own)
  const find: Past['find'] = (container) => counterpart(container, copy?.doc ?? past ?? refuseCompacted())
  return {
    past: { find, isMissing: past === undefined },
    observed: { sees: (dot) => isOwn(dot) || saw(dot), find },
    seenIds: idsIn(past, copy),
    nextParts: () => parts.shift(),
    ...(copy && { copy }),
    ...(branch &&
      copy && {
        // After a migration, a whole value must be written with the new types.
        fitsCopy: (edit) =>
          isMergeable
            ? !entersReplaced(doc, copy.doc, request.type, edit)
            : !isPatch(edit) && innermost(edit).type !== 'set',
      }),
    ...(!past && unaffected && { unaffected }),
    split(op) {
      if (past === undefined) return setsValue(op) ? { newer: op } : { rest: op }
      return splitNewer({ present: doc, past, seen: copy?.doc ?? past }, request.type, op)
    },
  }
}

/**
 * Returns a test for the dots that the server had at `since`. A dot that seems newer may have been lost and brought
 * back since then, in which case the test throws `SINCE_COMPACTED`.
 */
function arrivedAt({ head, arrivals }: ExistingDocument, since: number): Observed['sees'] {
  const { repairedAt = 0, lossAt = 0, arrivedBy = 0 } = documentAttributes(head)
  // After a recovery, `lossAt` is a time.
  const lostAt = Math.min(lossAt, repairedAt)
  return (dot) => {
    const version = arrivals.versionOf(dot)
    const mayBeOlder = version <= arrivedBy || (since <= lostAt && lostAt < version)
    return version <= since || (mayBeOlder && refuseCompacted())
  }
}

/**
 * Returns the operations that later edits do not affect, and throws if another one writes a record. Called if there can
 * be no copy: `past` is compacted, or precedes a migration, so that a copy would write obsolete fields.
 */
function unaffectedOf({ type, ops }: Request, present: Doc, past: Doc | undefined, saw: Observed['sees']) {
  const isUnchanged = unchangedSince(past, saw)
  // A merge needs `past` to tell which members its author has changed.
  const unaffected = new Set(ops.filter((op) => op.type !== 'merge' && isUnaffected(present, type, op, isUnchanged)))
  const needsCopy = ops.some((op) => setsRecord(op) || (overwritesRecord(present, type, op) && !unaffected.has(op)))
  if (!needsCopy) return unaffected
  if (past === undefined) refuseCompacted()
  throw new ServerError(
    'PRECONDITION_FAILED',
    'the document was migrated after the version in "since": read the document again',
  )
}

/** Returns a lookup of the element ids of each list or text, as the author sees it. */
function idsIn(past: Doc | undefined, copy: OfflineCopy | undefined): (sequence: Rga | Text) => SeenIds {
  const seen = new Map<Rga | Text, { readonly ids: SeenIds; readonly length: number | undefined }>()
  return (sequence) => {
    // Fall back to `past`: existing clients may index into a list under a key that the request has removed.
    const found = (copy && counterpart(sequence, copy.doc)) ?? (past && counterpart(sequence, past))
    const then = isSequence(found) ? found : undefined
    const known = seen.get(sequence)
    if (known !== undefined && known.length === then?.length) return known.ids
    const ids: SeenIds = { ids: past && new IdList(then ?? []), isNew: past !== undefined && then === undefined }
    seen.set(sequence, { ids, length: then?.length })
    return ids
  }
}

function refuseCompacted(): never {
  throw new ServerError(
    'SINCE_COMPACTED',
    'this operation needs the document as of "since", but that version has been compacted',
  )
}

function isSequence(container: Container | undefined): container is Rga | Text {
  return container !== undefined && 'idAt' in container
}

/** Whether the document at `since` must be loaded. Otherwise, knowing when each change arrived is enough. */
function needsPast({ type, ops }: Request): boolean {
  if (ops.some(setsRecord)) return true
  if (!['rga', 'text', 'ormap', 'tree', 'doc'].includes(type)) return false
  return ops.some((op) => /"index":|"remove"|"move"|"before":|"path":|"value":\{/.test(JSON.stringify(op)))
}
