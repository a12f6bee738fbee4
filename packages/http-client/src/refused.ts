/** Requests that the server refused. They are kept until the application retries or discards them. */
import { ClientError, refuse } from './errors.ts'
import type { Outbox } from './outbox/outbox.ts'
import { type Pushed, pushOps, pushPut, pushRemove } from './outbox/push.ts'
import type { Entry, RefusedRecord } from './outbox/records.ts'
import type { RefusedRequest } from './types.ts'
import { isRef } from './view/sequence.ts'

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
  requireResolved(outbox, entry)
  // Drop the refused copy first, so that it does not count against the queue limit. One commit covers both steps.
  outbox.dropRefused(handle)
  try {
    if (entry.kind === 'put') return pushPut(outbox, entry.id, entry.type, entry.value)
    return entry.kind === 'ops' ? pushOps(outbox, entry.id, entry.type, entry.ops) : pushRemove(outbox, entry.id)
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

/** Throws if the entry uses expired element references. They are valid only while their insertion is pending. */
function requireResolved(outbox: Outbox, entry: Entry): void {
  if (entry.kind !== 'ops') return
  const view = outbox.view(entry.id)
  const here = new Set(view?.kind === 'sequence' ? view.sequence.ids : [])
  for (const { after, ids } of entry.ops) {
    const named = [after, ...(Array.isArray(ids) ? ids : [])]
    for (const id of named) {
      if (typeof id === 'string' && isRef(id) && !here.has(id)) {
        throw new ClientError(
          'CLIENT_UNRESOLVED',
          'the request refers to an element that was never inserted; discard it and edit again',
        )
      }
    }
  }
}
