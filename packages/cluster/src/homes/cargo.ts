/** The rows that move between the documents of a machine, and how they merge. `DESIGN.md` describes the rows. */
import type { Dot, JsonValue, KeyWrite, OrMap } from '@joinery/core'
import { pushTo } from '@joinery/core/internal'
import { type FieldOf, fieldKey, parseFieldKey } from '../model/field-keys.ts'

export const MOVE = 'move'
const GONE = 'gone.'

/** The value of the row `move`. A machine is complete while it is `leaving`, and hidden once it has `left`. */
export type Move = { readonly phase: 'leaving' | 'left'; readonly to: string; readonly atMs: number }

/** A row with the time and author of its write. */
export type CargoRow = readonly [field: string, value: JsonValue, timeMicros: number, replica: string]
export type Cargo = readonly (readonly [id: string, rows: readonly CargoRow[]])[]

/** The writes of each row at the time it was packed, by key. */
export type Packed = ReadonlyMap<string, readonly Dot[]>

/** A batch ends after the machine that takes it beyond this length of JSON. */
const CARGO_LENGTH_MAX = 262_144

export const isTombstone = (field: string): boolean => field.startsWith(GONE)
export const isBookkeeping = (field: string): boolean => field === MOVE || isTombstone(field)

/** Replaces a row with a tombstone that has the stamp of the removed write. Bookkeeping stays. */
export function bury(map: OrMap, { field, id }: FieldOf, nowMs: number): void {
  const [removed] = map.writes(fieldKey(field, id))
  if (removed === undefined || isBookkeeping(field)) return
  map.remove(fieldKey(field, id))
  put(map, id, [GONE + field, nowMs, removed.timeMicros, removed.replica])
}

/** Returns the time of a row's tombstone, which a write has to exceed to survive a move. */
export function buriedMicros(map: OrMap, { field, id }: FieldOf): number | undefined {
  return map.writes(fieldKey(GONE + field, id))[0]?.timeMicros
}

/** Returns the rows of some of the machines, including fields that only later releases know. */
export function pack(map: OrMap, ids: readonly string[]): { readonly cargo: Cargo; readonly packed: Packed } {
  const fields = new Map(ids.map((id): [string, string[]] => [id, []]))
  for (const of of [...map.keys()].map(parseFieldKey)) {
    if (of && of.field !== MOVE && fields.has(of.id)) pushTo(fields, of.id, of.field)
  }
  const cargo: [string, CargoRow[]][] = []
  const packed = new Map<string, Dot[]>()
  let length = 0
  for (const [id, names] of fields) {
    const rows = names.flatMap((field): CargoRow[] => {
      const writes = map.writes(fieldKey(field, id))
      packed.set(fieldKey(field, id), dotsOf(writes))
      return writes.slice(0, 1).map(({ value, timeMicros, replica }) => [field, value, timeMicros, replica])
    })
    cargo.push([id, rows])
    length += JSON.stringify(rows).length
    if (length > CARGO_LENGTH_MAX) break
  }
  return { cargo, packed }
}

/** Merges cargo into a document. The later write of each row wins, so repeated and late cargo does no harm. */
export function unpack(map: OrMap, cargo: Cargo): void {
  for (const [id, rows] of cargo) {
    const winner = (field: string): KeyWrite | undefined => map.writes(fieldKey(field, id))[0]
    const accepted = rows.filter((row) => compare(row, winner(row[0])) >= 0 && compare(row, winner(GONE + row[0])) > 0)
    for (const row of accepted.filter(([field]) => isTombstone(field))) {
      const field = row[0].slice(GONE.length)
      if (compare(row, winner(field)) >= 0) map.remove(fieldKey(field, id))
    }
    // An equal row is written again, so that a concurrent departure from this document does not remove it.
    for (const row of accepted) put(map, id, row)
    map.remove(fieldKey(MOVE, id))
  }
}

/** Removes the rows that have not been written since they were packed. */
export function removePacked(map: OrMap, [id, rows]: Cargo[number], packed: Packed): void {
  for (const key of rows.map(([field]) => fieldKey(field, id))) {
    const isPacked = ({ actor, counter }: Dot) =>
      packed.get(key)?.some((dot) => dot.actor === actor && dot.counter === counter)
    if (dotsOf(map.writes(key)).every(isPacked)) map.remove(key)
  }
}

function put(map: OrMap, id: string, [field, value, timeMicros, replica]: CargoRow): void {
  map.remove(fieldKey(field, id))
  map.setLww(fieldKey(field, id), value, { timeMicros, replica })
}

const dotsOf = (writes: readonly KeyWrite[]): Dot[] => writes.map(({ dot }) => dot)

function compare([, , timeMicros, replica]: CargoRow, write: KeyWrite | undefined): number {
  if (write === undefined) return 1
  return timeMicros - write.timeMicros || Buffer.compare(Buffer.from(replica), Buffer.from(write.replica))
}
