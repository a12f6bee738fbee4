/**
 * What the author of a request had seen: the document at `since`, and the earlier operations of the request. Removals affect only elements that had arrived
 * by then, and indices refer to the document at that version.
 */
import { type Container, counterpart, type Doc, type Observed, type Rga, type Text } from '@joinery/core'
import { IdList, type SeenIds } from '@joinery/sync'
import type { ExistingDocument, LoadedDocument } from '../documents/loaded-document.ts'
import type { PastStates } from '../documents/past-states.ts'
import { ServerError } from '../errors.ts'
import type { Past } from '../records/context.ts'
import type { DocumentType, Operation } from '../types.ts'

export interface AuthorView {
  readonly observed: Observed | undefined
  readonly seenIds: ((sequence: Rga | Text) => SeenIds) | undefined
  readonly past: Past | undefined
}

/** The view of an author who has seen the current document. */
const PRESENT: AuthorView = { observed: undefined, seenIds: undefined, past: undefined }

export async function authorView(
  pasts: PastStates,
  { head, doc, arrivals }: ExistingDocument,
  since: number,
  request: { readonly type: DocumentType; readonly ops: readonly Operation[] },
): Promise<AuthorView> {
  if (since === 0 || since >= head.version) return PRESENT
  const past = needsPast(request) ? await pasts.at(head, since) : undefined
  const own = doc.version().get(doc.actor.id)
  const seen = new Map<Rga | Text, SeenIds>()
  const find: Past['find'] = (container) => counterpart(container, pastDocument(past))
  return {
    past: { find, written: new Set() },
    observed: {
      sees: (dot) => (dot.actor === doc.actor.id && dot.counter > own) || arrivals.versionOf(dot) <= since,
      find,
    },
    seenIds: (sequence) => {
      const known = seen.get(sequence)
      if (known !== undefined) return known
      const then = past?.doc && counterpart(sequence, past.doc)
      const ids: SeenIds = {
        ids: past && new IdList(isSequence(then) ? then : []),
        isNew: past !== undefined && !isSequence(then),
      }
      seen.set(sequence, ids)
      return ids
    },
  }
}

function pastDocument(past: LoadedDocument | undefined): Doc {
  if (past?.doc !== undefined) return past.doc
  throw new ServerError('SINCE_COMPACTED', 'this operation needs the document as of "since"')
}

function isSequence(container: Container | undefined): container is Rga | Text {
  return container !== undefined && 'idAt' in container
}

/** Whether an operation needs the earlier document itself, which has to be loaded. The arrival of tags is known without it. */
function needsPast({ type, ops }: { readonly type: DocumentType; readonly ops: readonly Operation[] }): boolean {
  if (ops.some((op) => /"of":"(?:record|richtext)"/.test(JSON.stringify([{ of: op.of }, op.op])))) return true
  if (type !== 'rga' && type !== 'text' && type !== 'ormap' && type !== 'doc') return false
  return ops.some((op) => {
    const text = JSON.stringify(op)
    // A merge patch removes with null, perhaps a counter.
    return /"index":|"remove"|"path":/.test(text) || (text.includes('"merge"') && text.includes(':null'))
  })
}
