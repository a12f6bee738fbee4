/** Requests that the server refused. They are kept until the application retries or discards them. */
import type { JsonValue } from '@joinery/core'
import type { Operation } from '@joinery/sync'
import { refuse } from './errors.ts'
import type { Outbox } from './outbox/outbox.ts'
import { type Pushed, pushOps, pushPut, pushRemove } from './outbox/push.ts'
import type { OpsEntry, RefusedRecord } from './outbox/records.ts'
import type { RefusedRequest } from './types.ts'
import { isRef, refOf } from './view/sequence.ts'

export function listRefused(outbox: Outbox): readonly RefusedRequest[] {
  return [...outbox.refused].map(([handle, { entry, problem, atMs }]) => {
    const { id, kind } = entry
    const content =
      entry.kind === 'ops'
        ? { type: entry.type, ops: entry.ops }
        : entry.kind === 'put'
          ? { type: entry.type, value: entry.value }
          : {}
    return { handle, id, kind, ...content, atMs, problem }
  })
}

/** Atomically moves a refused request back into the queue. */
export function retryRefused(outbox: Outbox, handle: number): Pushed {
  const record = find(outbox, handle)
  const { entry } = record
  const ops = entry.kind === 'ops' ? renumbered(outbox, entry) : []
  // Drop the refused copy first, so that it does not count against the queue limit. One commit covers both steps.
  outbox.dropRefused(handle)
  try {
    if (entry.kind === 'put') return pushPut(outbox, entry.id, entry.type, entry.value)
    return entry.kind === 'ops' ? pushOps(outbox, entry.id, entry.type, ops) : pushRemove(outbox, entry.id)
  } catch (error) {
    outbox.addRefused(record)
    throw error
  }
}

export function discardRefused(outbox: Outbox, handle: number): Promise<void> {
  find(outbox, handle)
  outbox.dropRefused(handle)
  return outbox.commit()
}

function find(outbox: Outbox, handle: number): RefusedRecord {
  return outbox.refused.get(handle) ?? refuse('CLIENT_NOT_REFUSED', `no refused request has the handle ${handle}`)
}

/** Renumbers references to elements that this entry inserts. Throws if any other temporary reference is stale. */
function renumbered(outbox: Outbox, { id, uid, ops }: OpsEntry): Operation[] {
  const view = outbox.view(id)
  const pending = new Set(view?.kind === 'sequence' ? view.sequence.ids : [])
  const update = (ref: JsonValue): JsonValue => {
    if (typeof ref !== 'string' || !isRef(ref) || pending.has(ref)) return ref
    const [inserter = -1, index = 0] = ref.slice(1).split('.').map(Number)
    if (inserter >= uid) return refOf(inserter - uid + outbox.meta.nextUid, index)
    refuse('CLIENT_UNRESOLVED', 'the request refers to an element that was never inserted; discard it and edit again')
  }
  return ops.map((op) => ({
    ...op,
    ...(op.after !== undefined && { after: update(op.after) }),
    ...(Array.isArray(op.ids) && { ids: op.ids.map(update) }),
  }))
}
