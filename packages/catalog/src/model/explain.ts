/** Explains each field of an entry: which write won, which concurrent writes lost, and why. */
import type { JsonValue, KeyWrite, SchemaDoc } from '@joinery/core'
import type { EntryKey } from './kinds.ts'
import { rowKey } from './rows.ts'
import { compareTags, tagOf } from './tags.ts'
import { entriesOf } from './writes.ts'

export interface ExplainedWrite {
  /** The value that was written. */
  readonly value: JsonValue
  /** Microseconds since 1970. */
  readonly timestamp: number
  /** `timestamp` in RFC 3339 format. */
  readonly time: string
  /** The node that made the write. */
  readonly node: string
  /** Identifies the write. Deltas that replace it list this tag in `removed`. */
  readonly tag: string
}

/** A concurrent write that lost to the winning write. */
export interface OverriddenWrite extends ExplainedWrite {
  /** Why the write lost: an `older` timestamp, or a tie that was broken by `node` id or, failing that, by `epoch`. */
  readonly because: 'older' | 'node' | 'epoch'
}

/** The winning write of a field, with the writes that it beat. */
export interface ExplainedField extends ExplainedWrite {
  /** The concurrent writes that lost. */
  readonly overrode: readonly OverriddenWrite[]
}

/** Why an entry exists and has its current values, as returned by `Catalog.explain`. */
export interface Explanation {
  /** The entry's live OR-Set tags. Empty if the entry exists only because of concurrent updates. */
  readonly tags: readonly string[]
  /** The highest counter of each author among the entry's current writes. */
  readonly clock: Readonly<Record<string, number>>
  /** The winning and losing writes, by field name. */
  readonly fields: Readonly<Record<string, ExplainedField>>
}

/** When and where an entry was last written. */
export interface LastWrite {
  /** The time of the write in RFC 3339 format. */
  readonly time: string
  /** The node that made the write. */
  readonly node: string
}

export function explainEntry(doc: SchemaDoc, entry: EntryKey, fields: readonly string[]): Explanation {
  const additions = writesOf(doc, entry, [''])
  return {
    tags: additions.map(({ dot }) => tagOf(dot)).toSorted(compareTags),
    clock: clockOf([...additions, ...writesOf(doc, entry, fields)]),
    fields: explainFields(doc, entry, fields),
  }
}

export function explainFields(
  doc: SchemaDoc,
  entry: EntryKey,
  fields: readonly string[],
): Readonly<Record<string, ExplainedField>> {
  return Object.fromEntries(
    fields.flatMap((field) => {
      const [won, ...lost] = writesOf(doc, entry, [field])
      return won === undefined ? [] : [[field, explained(won, lost)]]
    }),
  )
}

/** Returns the time and node of an entry's latest write, or undefined if the entry does not exist. */
export function lastWriteOf(doc: SchemaDoc, entry: EntryKey, fields: readonly string[]): LastWrite | undefined {
  let last: KeyWrite | undefined
  for (const write of writesOf(doc, entry, ['', ...fields])) {
    if (last === undefined || write.timeMicros > last.timeMicros) last = write
  }
  return last && { time: timeText(last.timeMicros), node: last.replica }
}

/** Returns the current writes to the given fields. The empty field name selects the entry's additions. */
function writesOf(doc: SchemaDoc, { kind, id }: EntryKey, fields: readonly string[]): KeyWrite[] {
  const map = entriesOf(doc, kind)
  return fields.flatMap((field) => map.writes(rowKey(id, field)))
}

function clockOf(writes: readonly KeyWrite[]): Record<string, number> {
  const clock = new Map<string, number>()
  for (const { dot } of writes) clock.set(dot.actor, Math.max(clock.get(dot.actor) ?? 0, dot.counter))
  return Object.fromEntries([...clock].sort(([a], [b]) => (a < b ? -1 : 1)))
}

function explained(won: KeyWrite, lost: readonly KeyWrite[]): ExplainedField {
  return { ...shown(won), overrode: lost.map((write) => ({ ...shown(write), because: reason(won, write) })) }
}

function reason(won: KeyWrite, lost: KeyWrite): OverriddenWrite['because'] {
  if (lost.timeMicros !== won.timeMicros) return 'older'
  return lost.replica === won.replica ? 'epoch' : 'node'
}

function shown({ value, timeMicros, replica, dot }: KeyWrite): ExplainedWrite {
  return { value, timestamp: timeMicros, time: timeText(timeMicros), node: replica, tag: tagOf(dot) }
}

function timeText(micros: number): string {
  return new Date(Math.floor(micros / 1000)).toISOString()
}
