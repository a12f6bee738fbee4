/**
 * Three-way merges of what is `stored`, what the editor showed `before` an edit, and what it shows `after` it. Only the
 * difference between the last two is applied, so whatever the editor cannot show is kept.
 */
import { type Attributes, isSameJson, type JsonValue, type NodeHead, type Run, textDifference } from '@joinery/core'
import { isObject, nodeOfHead, sliceRuns } from '@joinery/core/internal'
import type { Node, Schema } from 'prosemirror-model'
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
  const isKnown = nodeOfHead(stored).type in after.type.schema.nodes
  const type = isKnown && old.type !== next.type ? next.type : stored.type
  const isFilledIn = ([name]: [string, JsonValue]): boolean =>
    type === next.type && (stored.attrs?.[name] ?? after.type.spec.attrs?.[name]?.default) === null
  const filledIn = Object.entries(next.attrs ?? {}).filter(isFilledIn)
  return { type, attrs: { ...mergeMembers(stored.attrs, old.attrs, next.attrs), ...Object.fromEntries(filledIn) } }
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
  const inserted = sliceRuns(after, start, text.length - end).map((run) => withHiddenAttributes(run, head, start))
  return [
    ...mergeKept(sliceRuns(after, 0, start), head, 0),
    ...inserted.map((run) => ({ ...run, marks: { ...Object.fromEntries(around), ...run.marks } })),
    ...mergeKept(sliceRuns(after, text.length - end), tail, last.length - end),
  ]
}

/** Merges the formatting of unchanged text, starting at offset `from` in the old leaf. */
function mergeKept(after: readonly Run[], former: FormerRuns | undefined, from: number): Run[] {
  const stacks = [sliceRuns(former?.stored ?? [], from), sliceRuns(former?.shown ?? [], from), [...after]]
  for (const stack of stacks) stack.reverse()
  const merged: Run[] = []
  while (stacks.every((stack) => stack.length > 0)) {
    const length = Math.min(...stacks.map((stack) => (stack.at(-1) as Run).text.length))
    const [stored, before, next] = stacks.map((stack) => take(stack, length)) as [Run, Run, Run]
    const embed = mergeEmbed(stored.embed, before.embed, next.embed)
    const marks = mergeMarks(stored.marks, before.marks, next.marks)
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
  return Object.fromEntries(Object.entries(stored).filter(([name]) => isExcluded(typeOf(name))))
}

/** When new text continues a mark, copies the mark's stored attributes that the editor does not know. */
function withHiddenAttributes(run: Run, former: FormerRuns | undefined, at: number): Run {
  const [stored, shown] = marksAt(former, at - 1)
  const marks = Object.entries(run.marks).map(([name, value]) => [
    name,
    isSame(shown?.[name], value) ? (stored?.[name] ?? value) : value,
  ])
  return { ...run, marks: Object.fromEntries(marks) }
}
