/** The optimistic view of a document, updated incrementally as operations are queued. */
import type { JsonValue } from '@joinery/core'
import type { DocumentType, Operation, OperationType } from '@joinery/sync'
import { type DocumentRecord, type Entry, shownOps } from '../outbox/records.ts'
import { evaluate, evaluateDocument, isTree, type JsonTree, type Leaf, leafOf } from './evaluate.ts'
import { unpackIds } from './packed-ids.ts'
import {
  type Anchors,
  applyToSequence,
  isSequenceType,
  refOf,
  type Sequence,
  sequenceJson,
  sequenceOf,
} from './sequence.ts'
import { stamped } from './stamp.ts'

export type DocumentView =
  | { readonly kind: 'sequence'; readonly type: DocumentType; readonly sequence: Sequence }
  | { readonly kind: 'tree'; readonly type: DocumentType; tree: JsonTree }
  | { readonly kind: 'leaf'; readonly type: DocumentType; readonly leaf: Leaf }

/** Deep-copies through JSON, because Jest's jsdom environment has no `structuredClone`. */
function copyOf<T extends JsonValue>(value: T): T {
  return JSON.parse(JSON.stringify(value)) as T
}

/** Creates a view of a value. `value` is undefined if the document's content is unknown. */
export function viewOf(type: DocumentType, value: JsonValue | undefined, ids?: readonly string[]): DocumentView {
  if (isSequenceType(type)) {
    return {
      kind: 'sequence',
      type,
      sequence: sequenceOf(type, value ?? (type === 'text' ? '' : []), ids ?? (value === undefined ? [] : undefined)),
    }
  }
  if (type === 'ormap' || type === 'doc') {
    return { kind: 'tree', type, tree: isTree(value) ? copyOf(value) : {} }
  }
  return { kind: 'leaf', type, leaf: leafOf(type, value) }
}

/** Applies one queued operation. Throws `OperationError` or `ClientError`. On error, a `Leaf` is left unchanged. */
export function applyToView(view: DocumentView, op: Operation, uid: number, anchors?: Anchors): void {
  if (view.kind === 'sequence') applyToSequence(view.sequence, op, uid, anchors)
  else if (view.kind === 'leaf') view.leaf.apply(op)
  else if (view.type === 'doc') evaluateDocument(view.tree, copyOf(op))
  else view.tree = evaluate(view.type as OperationType, view.tree, copyOf(op)) as JsonTree
}

/** Like `applyToView`, for an operation that is already queued. */
export function previewOperation(view: DocumentView, op: Operation, uid = 0, anchors?: Anchors): void {
  try {
    applyToView(view, op, uid, anchors)
  } catch {
    // Skip operations that became invalid, e.g. on a depleted bounded counter. The server will report them.
  }
}

/** Returns a copy of the view's value. */
export function viewJson(view: DocumentView): JsonValue {
  if (view.kind === 'sequence') return sequenceJson(view.sequence)
  return view.kind === 'leaf' ? view.leaf.json() : copyOf(view.tree)
}

/** Builds a view from the cached value and the queued requests. Returns undefined if there is no document. */
export function buildView(record: DocumentRecord | undefined, entries: readonly Entry[]): DocumentView | undefined {
  let view =
    !record || record.deleted === true
      ? undefined
      : viewOf(record.type, record.value, !record.ids ? undefined : unpackIds(record.ids))
  for (const entry of entries) {
    if (entry.kind === 'remove') view = undefined
    else if (entry.kind === 'put') view = viewOfPut(entry.type, entry.value, entry.uid)
    else {
      if (view?.type !== entry.type) view = viewOf(entry.type, undefined)
      for (const [index, op] of shownOps(entry).entries()) {
        previewOperation(view, stamped(entry.type, op, entry.micros), entry.uid + index, record?.anchors)
      }
    }
  }
  return view
}

/** Builds the view for a queued PUT, stripping the field type annotations from a `doc` value. */
export function viewOfPut(type: DocumentType, value: JsonValue, uid: number): DocumentView {
  if (isSequenceType(type)) {
    const sequence = sequenceOf(type, value, undefined)
    const ids = sequence.units.map((_, index) => refOf(uid, index))
    return { kind: 'sequence', type, sequence: { ...sequence, ids } }
  }
  if (type === 'doc' && isTree(value)) {
    const shown = Object.entries(value).map(([name, field]) => [name, isTree(field) ? (field.value ?? null) : null])
    return viewOf(type, Object.fromEntries(shown) as JsonTree)
  }
  return type === 'mvreg' ? viewOf(type, [value]) : viewOf(type, value)
}
