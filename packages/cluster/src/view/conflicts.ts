/** Fields with concurrent writes: which write won, over which others, and why. */
import type { KeyWrite } from '@joinery/core'
import type { FieldOf } from '../model/field-keys.ts'
import type { ConcurrentWrite, Conflict } from '../model/types.ts'

/** Describes a conflict from a field's current writes (winner first). Returns undefined for fewer than two. */
export function conflictOf(
  kind: Conflict['kind'],
  { id, field }: FieldOf,
  writes: readonly KeyWrite[],
): Conflict | undefined {
  const [won, ...others] = writes
  if (won === undefined || others.length === 0) return undefined
  // A node with an empty store registers its region again before it has the record.
  if (kind === 'node' && others.every(({ value }) => value === won.value)) return undefined
  // Sort the losing writes, because their order differs between replicas.
  const lost = others.toSorted((a, b) => b.timeMicros - a.timeMicros || (a.replica < b.replica ? 1 : -1))
  const because = lost.every(({ timeMicros }) => timeMicros < won.timeMicros) ? 'later' : 'larger name'
  return { kind, id, field, won: shown(won), lost: lost.map(shown), because }
}

/** Orders conflicts by kind, id and field, identically on all nodes. */
export function byName(a: Conflict, b: Conflict): number {
  return compare(a.kind, b.kind) || compare(a.id, b.id) || compare(a.field, b.field)
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b)
}

export function shown({ value, timeMicros, replica }: KeyWrite): ConcurrentWrite {
  return { value, time: timeText(timeMicros), by: replica }
}

/** The last day that RFC 3339 can express. */
const MS_MAX = Date.UTC(9999, 11, 31)

function timeText(micros: number): string {
  return new Date(Math.min(micros / 1000, MS_MAX)).toISOString()
}
