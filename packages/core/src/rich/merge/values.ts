/** Computes the value of a mark or embed by merging the formats that cover a character. */

import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isObject } from '../../codec/json-shapes.ts'
import type { Site } from '../../kernel/site.ts'
import type { Attributes } from '../blocks.ts'
import type { Format, Value, Wanted } from '../formats.ts'
import { EMBEDDED, isMark } from '../names.ts'
import { maxima, membersOf, mergeAttributes, type Timed, timesAfter } from './attributes.ts'
import { hasSameAttribute, withInherited } from './inherited.ts'
import { contentOf, editContent, type InlineContent, idsOf, mergeContent, readContent } from './inline-content.ts'

const timed = ({ name, value, history }: Value): Timed => ({
  attrs: membersOf(name === EMBEDDED ? membersOf(value).attrs : value),
  times: maxima(history?.times),
})

const inlineContent = ({ value, history }: Value): InlineContent => readContent(membersOf(value).content, history)

/** Whether two values can be merged: marks need the same id, and embeds the same type. */
function isSameSubject({ name, value }: Value, other: JsonValue): boolean {
  const identity = name === EMBEDDED ? 'type' : 'id'
  return isObject(value) && isObject(other) && isSameJson(value[identity] ?? null, other[identity] ?? null)
}

export function mergeValues(older: Value | undefined, newer: Value): Value {
  const merged = mergeByTimes(older, withInherited(older, newer))
  const isEmptied = newer.history?.inherited && Object.keys(membersOf(merged.value)).length === 0
  return isEmptied ? { ...merged, value: null } : merged
}

const valueAt = (name: string, formats: readonly Format[], unit: number): Value =>
  formats.filter(({ from, to }) => from <= unit && to > unit).reduce(mergeValues, { name, value: null })

/** Returns the names of the wanted attributes that the whole range already has. Marks with an id yield none. */
export function unchangedAttributes(wanted: Wanted, present: readonly Format[]): string[] {
  const names = Object.keys(membersOf(wanted.value))
  if (names.length === 0 || names.includes('id')) return []
  const borders = present.flatMap(({ from, to }) => [from, to]).filter((at) => at > wanted.from && at < wanted.to)
  const units = [...new Set([wanted.from, ...borders])]
  return names.filter((name) => units.every((at) => hasSameAttribute(valueAt(wanted.name, present, at), wanted, name)))
}

/** Merges two values attribute by attribute. A mark without merge metadata replaces the older value. */
function mergeByTimes(older: Value | undefined, newer: Value): Value {
  if (!older?.history || (!newer.history && newer.name !== EMBEDDED) || !isSameSubject(older, newer.value)) return newer
  const { name } = newer
  const { attrs, times } = mergeAttributes(timed(older), timed(newer))
  if (name !== EMBEDDED) return { name, value: attrs, history: { times } }
  const merged = mergeContent(inlineContent(older), inlineContent(newer))
  const { content: _replaced, ...head } = membersOf(newer.value)
  const value = { ...head, attrs, ...(merged.tokens.length > 0 && { content: contentOf(merged) }) }
  return { name, value, history: { times, ...idsOf(merged) } }
}

/** The last counter used for inline content. Tracked separately, so that ids are not reused after an undo. */
const counters = new WeakMap<Site, number>()

/** Returns the merge metadata to store with a value. @param present the overwritten formats, oldest first. */
export function historyOf(
  wanted: Wanted,
  present: readonly Format[],
  site: Site,
  author: string,
): Attributes | undefined {
  const { name, value, from } = wanted
  if (!isObject(value)) return undefined
  const former = valueAt(name, present, from)
  const seen = maxima(...present.map(({ history }) => history?.times))
  const times = timesAfter({ ...timed(former), times: seen }, timed(wanted).attrs, site.time())
  if (isMark(name)) return { times }
  if (name !== EMBEDDED || !isSameSubject(former, value)) return undefined
  const edited = editContent(inlineContent(former), value.content, author, counters.get(site) ?? 0)
  counters.set(site, edited.seen[author] as number)
  return { times, ...idsOf(edited) }
}
