/**
 * Keeps a client's own writes in order. The server dates a whole value after all that it replaces, so a later write to
 * a part of one could lose with its timestamp. Such a write gets none.
 */
import type { Operation } from '@joinery/sync'
import { type Path, targetOf } from '../view/touches.ts'
import type { Outbox } from './outbox.ts'
import type { Entry, OpsEntry } from './records.ts'
import { WrittenPaths } from './written-paths.ts'

/** The timestamp that leaves the time to the server. */
export const ON_ARRIVAL = 0

/** Call this before a request for the document is sealed, and before it is dequeued. */
export function orderWrites(outbox: Outbox, id: string): void {
  const queue = outbox.queueOf(id)
  if (queue.isOrdered) return
  queue.isOrdered = true
  const hasRegisterWrite = (entry: Entry) =>
    entry.kind === 'ops' && entry.ops.some((op) => isRegisterWrite(targetOf(op).op))
  if (![...queue.entries].some(hasRegisterWrite)) return
  const written = new WrittenPaths(outbox.record(id)?.value)
  for (const entry of queue.entries) {
    if (entry.kind === 'put') written.add([])
    if (entry.kind === 'ops') orderEntry(outbox, entry, written)
  }
}

function orderEntry(outbox: Outbox, entry: OpsEntry, written: WrittenPaths): void {
  const registers: Path[] = []
  for (const outer of entry.shown?.length ? entry.shown : entry.ops) {
    const { op, path } = targetOf(outer)
    if (!isRegisterWrite(op)) written.follow(outer)
    else if (!written.covers(path)) registers.push(path)
    else if (entry.micros !== ON_ARRIVAL) {
      entry.micros = ON_ARRIVAL
      outbox.saveEntry(entry)
    }
  }
  // All writes of an entry share its timestamp.
  if (entry.micros === ON_ARRIVAL) for (const path of registers) written.add(path)
}

const isRegisterWrite = (op: Operation): boolean => 'set' in op || (op.type === 'set' && op.key !== undefined)
