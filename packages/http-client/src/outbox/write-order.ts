/**
 * Keeps a client's own writes in order. The server stamps whole values when they arrive, so a later write to a part of
 * one would lose with the time at which it was queued. Such a write is stamped on arrival too.
 */
import type { Operation } from '@joinery/sync'
import { type Path, targetOf } from '../view/touches.ts'
import type { Outbox } from './outbox.ts'
import type { Entry, OpsEntry } from './records.ts'
import { WrittenPaths } from './written-paths.ts'

/** The timestamp that the server replaces with its own time. */
export const ON_ARRIVAL = 0

/** Call this with a batch before it is sealed, and with its document's entries before those `upTo` are dequeued. */
export function orderWrites(outbox: Outbox, entries: readonly Entry[], upTo: number = Number.POSITIVE_INFINITY): void {
  const hasRegisterWrite = (entry: Entry) =>
    entry.kind === 'ops' && entry.ops.some((op) => isRegisterWrite(targetOf(op).op))
  if (!entries.some(hasRegisterWrite)) return
  const written = new WrittenPaths(entries[0] && outbox.record(entries[0].id)?.value)
  for (const entry of entries) {
    const isSent = entry.uid <= upTo
    if (!isSent && written.isEmpty) return
    if (entry.kind === 'put' && isSent) written.add([])
    if (entry.kind === 'ops') orderEntry(outbox, entry, written, isSent)
  }
}

function orderEntry(outbox: Outbox, entry: OpsEntry, written: WrittenPaths, isSent: boolean): void {
  const registers: Path[] = []
  for (const outer of entry.shown?.length ? entry.shown : entry.ops) {
    const { op, path } = targetOf(outer)
    if (!isRegisterWrite(op)) written.follow(outer, isSent)
    else if (!written.covers(path)) registers.push(path)
    else if (entry.micros !== ON_ARRIVAL) {
      entry.micros = ON_ARRIVAL
      outbox.saveEntry(entry)
    }
  }
  // All writes of an entry share its timestamp.
  if (isSent && entry.micros === ON_ARRIVAL) for (const path of registers) written.add(path)
}

const isRegisterWrite = (op: Operation): boolean => 'set' in op || (op.type === 'set' && op.key !== undefined)
