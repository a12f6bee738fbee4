/**
 * What the author of a request had seen: the document at `since`, and the earlier operations of the request. Removals
 * affect only elements that had arrived by then, and indices refer to the document at that version.
 */
import { type Container, counterpart, type Doc, type Observed, type Rga, type Text } from '@joinery/core'
import { IdList, type SeenIds } from '@joinery/sync'
import type { ExistingDocument } from '../documents/loaded-document.ts'
import type { PastStates } from '../documents/past-states.ts'
import { ServerError } from '../errors.ts'
import type { Past } from '../records/context.ts'
import { hasMigrationBeyond } from '../records/restore.ts'
import type { DocumentType, Operation } from '../types.ts'
import { namesDeleted, namesMoved, type Parts, splitNewer } from './changed-targets.ts'
import { OfflineCopy } from './offline-copy.ts'
import { overwritesRecord, setsRecord, writesDifference } from './whole-values.ts'

export interface AuthorView {
  readonly observed: Observed | undefined
  readonly seenIds: ((sequence: Rga | Text) => SeenIds) | undefined
  readonly past: Past | undefined
  /** If the request writes whole values, or names deleted or moved records. The other members then describe the copy. */
  readonly copy?: OfflineCopy
  readonly split?: (op: Operation) => Parts
}

interface Request {
  readonly type: DocumentType
  readonly ops: readonly Operation[]
}

/** The view of an author who has seen the current document. */
const PRESENT: AuthorView = { observed: undefined, seenIds: undefined, past: undefined }

/** Throws `SINCE_COMPACTED`, `PRECONDITION_FAILED`. */
export async function authorView(
  pasts: PastStates,
  { head, doc, arrivals }: ExistingDocument,
  since: number,
  request: Request,
): Promise<AuthorView> {
  if (since === 0 || since >= head.version) return PRESENT
  const past = needsPast(request) ? (await pasts.at(head, since))?.doc : undefined
  const copy = copyFor(request, doc, past)
  const own = doc.version().get(doc.actor.id)
  const isOwn: Observed['sees'] = ({ actor, counter }) =>
    actor === copy?.doc.actor.id || (actor === doc.actor.id && counter > own)
  const find: Past['find'] = (container) => counterpart(container, copy?.doc ?? pastDocument(past))
  return {
    past: { find, written: new Set() },
    observed: { sees: (dot) => isOwn(dot) || arrivals.versionOf(dot) <= since, find },
    seenIds: copy === undefined ? idsIn(past) : (sequence) => idsIn(copy.doc)(sequence),
    ...(copy && { copy }),
    ...(past && { split: (op) => splitNewer({ present: doc, past, seen: copy?.doc ?? past }, request.type, op) }),
  }
}

/** After a migration, a copy would write to fields that nobody reads any more. */
function copyFor({ type, ops }: Request, present: Doc, past: Doc | undefined): OfflineCopy | undefined {
  const needsCopy = ops.some((op) => setsRecord(op) || overwritesRecord(present, type, op))
  if (needsCopy && hasMigrationBeyond(present, pastDocument(past))) {
    throw new ServerError(
      'PRECONDITION_FAILED',
      'the document was migrated after the version in "since": read it again',
    )
  }
  if (past === undefined) return undefined
  const isNeeded = ops.some(
    (op) =>
      writesDifference(past, type, op) ||
      writesDifference(present, type, op) ||
      namesDeleted(present, past, type, op) ||
      namesMoved(present, past, type, op),
  )
  return isNeeded && !hasMigrationBeyond(present, past) ? new OfflineCopy(present, past) : undefined
}

/** The ids of each sequence in an earlier document. */
function idsIn(past: Doc | undefined): (sequence: Rga | Text) => SeenIds {
  const seen = new Map<Rga | Text, SeenIds>()
  return (sequence) => {
    const known = seen.get(sequence)
    if (known !== undefined) return known
    const then = past && counterpart(sequence, past)
    const ids: SeenIds = {
      ids: past && new IdList(isSequence(then) ? then : []),
      isNew: past !== undefined && !isSequence(then),
    }
    seen.set(sequence, ids)
    return ids
  }
}

function pastDocument(past: Doc | undefined): Doc {
  if (past !== undefined) return past
  throw new ServerError('SINCE_COMPACTED', 'this operation needs the document as of "since"')
}

function isSequence(container: Container | undefined): container is Rga | Text {
  return container !== undefined && 'idAt' in container
}

/** Whether an operation needs the earlier document, which has to be loaded. The arrival of tags is known without it. */
function needsPast({ type, ops }: Request): boolean {
  if (ops.some(setsRecord)) return true
  if (!['rga', 'text', 'ormap', 'tree', 'doc'].includes(type)) return false
  return ops.some((op) => /"index":|"remove"|"move"|"before":|"path":|"value":\{/.test(JSON.stringify(op)))
}
