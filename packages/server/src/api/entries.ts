/** Creates the log entries of requests. */
import type { ChangeOptions, Doc } from '@joinery/core'
import type { NewEntry } from '@joinery/sync'
import { writeEntryAttributes } from '../documents/attributes.ts'
import type { Caller, Operation } from '../types.ts'

/** The current time, and how far in the future a client's timestamp may be. */
export interface Moment {
  /** A description of the change, shown in the document's history. */
  readonly message?: string | undefined
  /** When the author made the change, if that was before it arrived. */
  readonly madeAtMs?: number | undefined
  readonly nowMs: number
  readonly driftMsMax: number
}

export function entryAttributes(caller: Caller, op: Operation, { nowMs }: Moment, branch?: string): string {
  // Omit the user's identity from deletion entries: they are kept forever, so it could never be erased.
  const by = op.type === 'delete' ? undefined : caller.subject
  return writeEntryAttributes({ node: caller.node, time: new Date(nowMs).toISOString(), op, by, branch })
}

export function optionsOf({ message, madeAtMs, nowMs }: Moment): ChangeOptions {
  return {
    ...(message !== undefined && { message }),
    ...(madeAtMs !== undefined && madeAtMs < nowMs && { timeMicros: Math.floor(madeAtMs * 1000) }),
  }
}

/** Creates a log entry even if nothing changes, because the response reports the entry's version. */
export function entryOf(
  caller: Caller,
  doc: Doc,
  op: Operation,
  moment: Moment & { readonly branch?: string | undefined },
  mutate: () => void,
): NewEntry {
  const change = doc.change(mutate, { evenIfEmpty: true, ...optionsOf(moment) })
  return { change: change as Uint8Array, attributes: entryAttributes(caller, op, moment, moment.branch) }
}
