/**
 * Keeps a client's own writes in order. The server stamps whole values when they arrive, so a later write to a part of
 * one would lose with the time at which it was queued. Such a write is stamped on arrival too.
 */
import { isObject } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { targetOf } from '../view/touches.ts'
import type { Outbox } from './outbox.ts'
import type { Entry } from './records.ts'

/** The timestamp that the server replaces with its own time. */
export const ON_ARRIVAL = 0

/** Call this with a batch before it is sealed, and with its document's entries before those `upTo` are dequeued. */
export function orderWrites(outbox: Outbox, entries: readonly Entry[], upTo: number = Number.POSITIVE_INFINITY): void {
  const stampedOnArrival = new Set<string>()
  for (const entry of entries) {
    if (entry.uid > upTo && stampedOnArrival.size === 0) return
    if (entry.kind === 'put') stampedOnArrival.add('')
    if (entry.kind !== 'ops') continue
    const writes = entry.ops.map(writeOf)
    for (const { op, paths } of writes) {
      if (!isRegisterWrite(op)) for (const path of wholeValuesOf(op, paths)) stampedOnArrival.add(path)
      else if (entry.micros !== ON_ARRIVAL && paths.some((path) => stampedOnArrival.has(path))) {
        entry.micros = ON_ARRIVAL
        outbox.saveEntry(entry)
      }
    }
    if (entry.micros !== ON_ARRIVAL) continue
    for (const { op, paths } of writes) if (isRegisterWrite(op)) stampedOnArrival.add(paths.at(-1) as string)
  }
}

/** Returns the innermost operation, and the paths from the root to its target. All indices count as one. */
function writeOf(outer: Operation): { op: Operation; paths: string[] } {
  const { op, path } = targetOf(outer)
  const paths = ['']
  for (const step of path) paths.push(`${paths.at(-1)}/${typeof step === 'string' ? step : '#'}`)
  return { op, paths }
}

const isRegisterWrite = (op: Operation): boolean => 'set' in op || (op.type === 'set' && op.key !== undefined)

/** Returns the paths below which an operation writes whole values. */
function wholeValuesOf(op: Operation, paths: readonly string[]): string[] {
  const path = paths.at(-1) as string
  const content = op.values ?? op.value ?? op.patch
  if (content === undefined) return []
  if (op.type === 'insert' || op.type === 'create') return [`${path}/${op.id ?? '#'}`]
  return isObject(content) ? Object.keys(content).map((key) => `${path}/${key}`) : [path]
}
