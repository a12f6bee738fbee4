/**
 * Three-way merges of what is `stored`, what the editor showed `before` an edit, and what it shows `after` it. Only the
 * difference between the last two is applied, so whatever the editor cannot show is kept.
 */

import { type Attributes, isSameJson, type JsonValue, type NodeHead, type Run, textDifference } from '@joinery/core'
import { isObject, nodeOfHead, sliceRuns } from '@joinery/core/internal'
import type { Node, Schema } from 'prosemirror-model'
import { markTypeFor, nodeTypeFor, shownAttributes, shows, withStoredNames } from '../names/equivalents.ts'
import { headOf } from './stored-form.ts'

type Value = JsonValue | undefined
type Merge = (stored: Value, before: Value, after: Value) => Value

const isSame = (a: Value, b: Value): boolean => (b === undefined ? a === b : isSameJson(a, b))

function mergeMembers(
  stored: Attributes = {},
  before: Attributes = {},
  after: Attributes = {},
  mergeChanged: Merge = (_stored, _before, value) => value,
): Attributes {
  const merged = new Map<string, Value>(Object.entries(stored))
  for (const name of Object.keys({ ...before, ...after })) {
    if (!isSame(before[name], after[name])) merged.set(name, mergeChanged(stored[name], before[name], after[name]))
  }
  return Object.fromEntries([...merged].filter(([, value]) => value !== undefined)) as Attributes
}

/** The value of a mark is `true`, or its attributes. */
const mergeMark: Merge = (stored, before, after) => {
  if (before === undefined || after === undefined) return after
  const [a, b, c] = [stored, before, after].map((value) => (isObject(value) ? value : {}))
  const attrs = mergeMembers(a, b, c)
  return Object.keys(attrs).length === 0 ? true : attrs
}

const typeOf = (name: string): string => name.split('/')[0] as string

/** Returns the editor's name for the type of a stored mark, or the stored name if the schema lacks it. */
const shownTypeOf = (schema: Schema, name: string): string => markTypeFor(schema, typeOf(name))?.name ?? typeOf(name)

/** Drops the marks that are stored under another editor's name if the user has changed the mark that shows them. */
function withoutChangedEquivalents(
  schema: Schema,
  stored: Attributes,
  before: Attributes,
  after: Attributes,
): Attributes {
  const isKept = ([name]: [string, JsonValue]): boolean => {
    const shown = shownTypeOf(schema, name)
    return shown === typeOf(name) || isSame(before[shown], after[shown])
  }
  return Object.fromEntries(Object.entries(stored).filter(isKept))
}

/** Merges marks. Another program may have stored an overlapping mark under a key other than `type/id`. */
function mergeMarks(stored: Attributes, before: Attributes, after: Attributes): Attributes {
  const renamed = Object.keys(before).filter((name) => !(name in stored) && !isSame(before[name], after[name]))
  const isReplaced = ([name]: [string, JsonValue]): boolean => renamed.some((each) => typeOf(each) === typeOf(name))
  const merged = Object.entries(mergeMembers(stored, before, after, mergeMark))
  return Object.fromEntries([
    ...merged.filter((mark) => !isReplaced(mark)),
    ...Object.entries(after).filter(isReplaced),
  ])
}

/** Merges a node's type and attributes. Includes values that a plugin assigned to unset attributes, such as ids. */
export function mergeHead(stored: NodeHead, before: Node, after: Node): NodeHead {
  const [old, next] = [headOf(before), headOf(after)]
  const known = nodeTypeFor(after.type.schema, nodeOfHead(stored).type)
  const attrs = shownAttributes(known, stored.attrs)
  const type = known && old.type !== next.type ? next.type : stored.type
  const isFilledIn = ([name]: [string, JsonValue]): boolean =>
    (type === next.type || shows(after, { type })) && (attrs[name] ?? after.type.spec.attrs?.[name]?.default) === null
  const filledIn = Object.entries(next.attrs ?? {}).filter(isFilledIn)
  const merged = { ...mergeMembers(attrs, old.attrs, next.attrs), ...Object.fromEntries(filledIn) }
  return { type, attrs: type === stored.type ? withStoredNames(merged, known, stored.attrs) : merged }
}

function mergeEmbed(stored?: NodeHead, before?: NodeHead, after?: NodeHead): NodeHead | undefined {
  if (isSame(before as Value, after as Value)) return stored
  if (after === undefined || after.type !== before?.type) return after
  return { ...after, attrs: mergeMembers(stored?.attrs, before.attrs, after.attrs) }
}

/** A leaf's formatted text runs before an edit, as stored and as the editor showed them. Both have the same text. */
export interface FormerRuns {
  readonly stored: readonly Run[]
  readonly shown: readonly Run[]
}

const textOf = (runs: readonly Run[]): string => runs.map(({ text }) => text).join('')

/**
 * @param head the original leaf at the start of the edited leaf.
 * @param tail the original leaf at its end.
 * @param changedAt the offset in `head` at which the edit begins, if known.
 */
export function mergeRuns(
  schema: Schema,
  after: readonly Run[],
  head?: FormerRuns,
  tail?: FormerRuns,
  changedAt?: number,
): Run[] {
  const [text, first, last] = [textOf(after), textOf(head?.shown ?? []), textOf(tail?.shown ?? [])]
  const { start } = textDifference(first, text, changedAt)
  const { end } = textDifference(head === tail ? last.slice(start) : last, text.slice(start), 0)
  const behind = excludedMarks(schema, tail, last.length - end)
  const around = Object.entries(excludedMarks(schema, head, start - 1)).filter(([name, value]) =>
    isSame(behind[name], value),
  )
  const inserted = sliceRuns(after, start, text.length - end).map((run) =>
    asStored(schema, run, marksAt(head, start - 1)),
  )
  return [
    ...mergeKept(schema, sliceRuns(after, 0, start), head, 0),
    ...inserted.map((run) => ({ ...run, marks: { ...Object.fromEntries(around), ...run.marks } })),
    ...mergeKept(schema, sliceRuns(after, text.length - end), tail, last.length - end),
  ]
}

/** Merges the formatting of unchanged text, starting at offset `from` in the old leaf. */
function mergeKept(schema: Schema, after: readonly Run[], former: FormerRuns | undefined, from: number): Run[] {
  const stacks = [sliceRuns(former?.stored ?? [], from), sliceRuns(former?.shown ?? [], from), [...after]]
  for (const stack of stacks) stack.reverse()
  const merged: Run[] = []
  while (stacks.every((stack) => stack.length > 0)) {
    const length = Math.min(...stacks.map((stack) => (stack.at(-1) as Run).text.length))
    const [stored, before, next] = stacks.map((stack) => take(stack, length)) as [Run, Run, Run]
    const embed = mergeEmbed(stored.embed, before.embed, next.embed)
    const kept = withoutChangedEquivalents(schema, stored.marks, before.marks, next.marks)
    const marks = mergeMarks(kept, before.marks, next.marks)
    merged.push({ text: next.text, marks, ...(embed && { embed }) })
  }
  return merged
}

function take(stack: Run[], length: number): Run {
  const run = stack.pop() as Run
  if (run.text.length > length) stack.push({ ...run, text: run.text.slice(length) })
  return { ...run, text: run.text.slice(0, length) }
}

const marksAt = (former: FormerRuns | undefined, at: number): (Attributes | undefined)[] =>
  [former?.stored, former?.shown].map((runs = []) => sliceRuns(runs, at, at + 1)[0]?.marks)

/** Returns stored marks that exist in the schema but are not allowed at this offset, such as a link on code. */
function excludedMarks(schema: Schema, former: FormerRuns | undefined, at: number): Attributes {
  const [stored = {}, shown = {}] = marksAt(former, at)
  const isExcluded = (type: string): boolean => type in schema.marks && !Object.keys(shown).map(typeOf).includes(type)
  return Object.fromEntries(Object.entries(stored).filter(([name]) => isExcluded(shownTypeOf(schema, name))))
}

/** When new text continues a mark, keeps the mark's stored name, and its attributes that the editor does not know. */
function asStored(schema: Schema, run: Run, [stored = {}, shown = {}]: readonly (Attributes | undefined)[]): Run {
  const marks = Object.entries(run.marks).flatMap(([name, value]): [string, JsonValue][] => {
    if (!isSame(shown[name], value)) return [[name, value]]
    const continued = Object.entries(stored).filter(([key]) => (markTypeFor(schema, key)?.name ?? key) === name)
    return continued.length > 0 ? continued : [[name, value]]
  })
  return { ...run, marks: Object.fromEntries(marks) }
}
