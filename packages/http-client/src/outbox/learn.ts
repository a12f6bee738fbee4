/** Updates the local cache with document state received from the server. */
import type { JsonValue } from '@joinery/core'
import type { DocumentState } from '../types.ts'
import { packIds, unpackIds } from '../view/packed-ids.ts'
import { isRef, isSequenceType } from '../view/sequence.ts'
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
}

export function baseOf({ version, storeId, incarnation }: DocumentState): Base {
  return { version, storeId, incarnation }
}

/**
 * Caches a server value, unless a newer version from the same store is already cached (responses can arrive out of
 * order). The caller must commit the outbox.
 */
export function learn(outbox: Outbox, { state, value, ids, own, tells, force }: Learned): void {
  const before = outbox.record(state.id)
  if (force !== true && before?.base.storeId === state.storeId && before.base.version > state.version) {
    if (own !== before.own) outbox.saveRecord(withOwn(before, own))
    return
  }
  const known = isSequenceType(state.type) && ids !== undefined ? { ids: packIds(ids) } : {}
  const anchors = ids === undefined ? {} : anchorsOf(outbox, before, state.id, ids)
  const isAnchored = Object.keys(anchors).length > 0
  const told = tells === true ? baseOf(state) : before?.told
  outbox.saveRecord({
    id: state.id,
    type: state.type,
    base: baseOf(state),
    value,
    ...known,
    ...(isAnchored ? { anchors } : {}),
    ...(told === undefined ? {} : { told }),
    ...(own === undefined ? {} : { own }),
  })
}

function withOwn({ own: _, ...record }: DocumentRecord, own: DocumentRecord['own']): DocumentRecord {
  return own === undefined ? record : { ...record, own }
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
): Record<string, string | null> {
  const named = outbox
    .entriesOf(id)
    .filter((entry): entry is OpsEntry => entry.kind === 'ops')
    .flatMap(({ ops }) => ops.map(({ after }) => after))
    .filter((after): after is string => typeof after === 'string' && !isRef(after))
  if (named.length === 0) return {}
  const here = new Set(ids)
  const then = before?.ids === undefined ? [] : unpackIds(before.ids)
  const anchors: Record<string, string | null> = {}
  for (const name of named) {
    if (here.has(name)) continue
    const kept = before?.anchors?.[name]
    let at = then.indexOf(name)
    if (at < 0) {
      if (kept !== undefined) anchors[name] = kept
      continue
    }
    while (at >= 0 && !here.has(then[at] as string)) at -= 1
    anchors[name] = at < 0 ? null : (then[at] as string)
  }
  return anchors
}
