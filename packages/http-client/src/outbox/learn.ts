/** Updates the local cache with document state received from the server. */
import type { JsonValue } from '@joinery/core'
import { rebaseEntries } from '../rebase/entries.ts'
import type { DocumentState } from '../types.ts'
import { buildView } from '../view/document-view.ts'
import { packIds, unpackIds } from '../view/packed-ids.ts'
import { isRef, isSequenceType } from '../view/sequence.ts'
import { countsBelowId, isSameAt, overwritesEdit } from '../view/unchanged.ts'
import type { Outbox } from './outbox.ts'
import type { Base, DocumentRecord, OpsEntry } from './records.ts'

export interface Learned {
  readonly state: DocumentState
  readonly value: JsonValue
  readonly ids?: readonly string[] | undefined
  readonly own?: DocumentRecord['own'] | undefined
  /** Whether this version is returned to the application. If so, the next `pull` starts from it. */
  readonly tells?: boolean
  /** Store the value even if it looks older, because the server has invalidated the cached version. */
  readonly force?: boolean
  /** This client's operations that the value contains and the cached one does not. */
  readonly accepted?: readonly OpsEntry[]
  /** Whether the queued operations apply to this value as they are, because nobody else has written. */
  readonly isExpected?: boolean
}

export function baseOf({ version, storeId, incarnation }: DocumentState): Base {
  return { version, storeId, incarnation }
}

/**
 * Caches a server value, unless a newer version from the same store is already cached (responses can arrive out of
 * order). The caller must commit the outbox.
 */
export function learn(outbox: Outbox, learned: Learned): void {
  const { state, value, ids, own, tells, force } = learned
  const before = outbox.record(state.id)
  if (!force && before?.base.storeId === state.storeId && (before.newer ?? before).base.version > state.version) {
    if (own !== before.own) outbox.saveRecord({ ...before, own })
    return
  }
  const held = before && heldValue(outbox, before, learned)
  outbox.saveRecord({
    id: state.id,
    type: state.type,
    base: baseOf(state),
    value,
    ids: ids && isSequenceType(state.type) ? packIds(ids) : undefined,
    anchors: ids && anchorsOf(outbox, before, state.id, ids),
    told: tells ? baseOf(state) : before?.told,
    own,
    ...(before && held && { base: before.base, value: held, newer: { base: baseOf(state), value } }),
  })
}

/** Returns the value that the view has to keep, if others have changed a premise of the queued operations. */
function heldValue(
  outbox: Outbox,
  before: DocumentRecord,
  { value, force, isExpected, tells, accepted = [] }: Learned,
): JsonValue | undefined {
  const premises = force || isExpected ? [] : outbox.queueOf(before.id).premises
  const view = premises.length > 0 ? buildView(before, accepted) : undefined
  if (view?.kind !== 'tree') return undefined
  const isUnchanged = premises.every((path) => isSameAt(path, view.tree, value))
  return isUnchanged || (tells && showQueueIn(outbox, before, value)) ? undefined : view.tree
}

/**
 * Places the queued operations in a value that the application has read. Their requests stay as they are. Returns false
 * if a target is not found, or the view would hide an edit of others, which the next write would then erase.
 */
function showQueueIn(outbox: Outbox, before: DocumentRecord, value: JsonValue): boolean {
  const entries = [...outbox.queueOf(before.id).leading()]
  const rebased = rebaseEntries(
    entries,
    [before, []],
    { ...before, value },
    (op, _, ...values) => !overwritesEdit(op, ...values) && !countsBelowId(op, ...values),
  )
  if (rebased.size < entries.length) return false
  for (const [entry, shown] of rebased) outbox.saveEntry(Object.assign(entry, { shown }))
  return true
}

/** Shows the value that was held back, once the document's queue is empty. */
export function learnNewer(outbox: Outbox, id: string): void {
  const record = outbox.record(id)
  if (record?.newer && outbox.queueOf(id).ops === 0) outbox.saveRecord({ ...record, ...record.newer, newer: undefined })
}

/** Records that the document was deleted. Operations still queued for it will be refused when they are sent. */
export function learnDeleted(outbox: Outbox, state: DocumentState): void {
  const before = outbox.record(state.id)
  if (before?.base.storeId === state.storeId && before.base.version > state.version) return
  outbox.saveRecord({ id: state.id, type: state.type, base: baseOf(state), value: null, deleted: true })
}

/**
 * If a queued insertion follows a deleted element, maps that element to its nearest surviving predecessor. This keeps
 * the insertion visible where it was typed until the server determines its exact position.
 */
function anchorsOf(
  outbox: Outbox,
  before: DocumentRecord | undefined,
  id: string,
  ids: readonly string[],
): DocumentRecord['anchors'] {
  const named = outbox
    .entriesOf(id)
    .flatMap((entry) => (entry.kind === 'ops' ? entry.ops.map(({ after }) => after) : []))
    .filter((after): after is string => typeof after === 'string' && !isRef(after))
  if (named.length === 0) return undefined
  const here = new Set(ids)
  const then = !before?.ids ? [] : unpackIds(before.ids)
  const anchors: Record<string, string | null> = {}
  for (const name of named) {
    if (here.has(name)) continue
    const at = then.indexOf(name)
    const anchor = at < 0 ? before?.anchors?.[name] : (then.slice(0, at).findLast((each) => here.has(each)) ?? null)
    if (anchor !== undefined) anchors[name] = anchor
  }
  return anchors
}
