/** Compares the formatting of blocks that have the same text. */
import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { type Block, PARAGRAPH, type Run } from './blocks.ts'
import type { Wanted } from './formats.ts'
import { BLOCK, EMBEDDED, MARKS, TYPE } from './names.ts'
import type { StoredBlock } from './stored-blocks.ts'

export type Knows = (type: string) => boolean

/** Returns the formats to apply so that types, marks and embeds match `wanted`. Skips types that `knows` rejects. */
export function formatChanges(present: readonly StoredBlock[], wanted: readonly Block[], knows: Knows): Wanted[] {
  return present.flatMap((block, i) => {
    const shall = wanted[i] as Block
    const marks = runChanges(block, shall.runs).filter((each) => isKnown(each, block, knows))
    return knows(block.type) ? [...headChanges(block, shall), ...marks] : marks
  })
}

/** Type and attribute formats span the whole block, so that both halves keep them after a concurrent split. */
function headChanges(present: StoredBlock, wanted: Block): Wanted[] {
  const [before, after] = [present, wanted].map(({ type, attrs = {} }) => {
    const attributes = Object.entries(attrs).map(([name, value]) => [name === MARKS ? name : BLOCK + name, value])
    return { [TYPE]: type === PARAGRAPH ? null : type, ...Object.fromEntries(attributes) } as Record<string, JsonValue>
  }) as [Record<string, JsonValue>, Record<string, JsonValue>]
  return valueChanges(before, after, { from: present.from - 1, to: present.to })
}

function valueChanges(
  before: Readonly<Record<string, JsonValue>>,
  after: Readonly<Record<string, JsonValue>>,
  range: Pick<Wanted, 'from' | 'to'>,
): Wanted[] {
  const names = new Set([...Object.keys(before), ...Object.keys(after)])
  return [...names]
    .filter((name) => !isSameJson(before[name] ?? null, after[name] ?? null))
    .map((name) => ({ name, value: after[name] ?? null, ...range }))
}

/** Diffs the inline formatting of two versions of a block that have the same text. */
function runChanges({ from, runs: present }: StoredBlock, wanted: readonly Run[]): Wanted[] {
  const changes: Wanted[] = []
  const a = lengthsOf(present)
  const b = lengthsOf(wanted)
  let at = from
  for (let i = 0, k = 0; i < a.length && k < b.length; ) {
    const old = a[i] as Measured
    const shall = b[k] as Measured
    const to = Math.min(from + old.end, from + shall.end)
    if (to > at) changes.push(...valueChanges(valuesOf(old.run), valuesOf(shall.run), { from: at, to }))
    if (from + old.end === to) i += 1
    if (from + shall.end === to) k += 1
    at = to
  }
  return changes
}

/** Whether the editor supports the changed mark or embed type. Changes to unsupported types are unintentional. */
function isKnown({ name, from }: Wanted, { from: start, runs }: StoredBlock, knows: Knows): boolean {
  if (name !== EMBEDDED) return knows(name.split('/')[0] as string)
  const present = lengthsOf(runs).find(({ end }) => end > from - start)?.run.embed
  return !present || knows(present.type)
}

interface Measured {
  readonly run: Run
  readonly end: number
}

function lengthsOf(runs: readonly Run[]): Measured[] {
  let end = 0
  return runs.map((run) => {
    end += run.text.length
    return { run, end }
  })
}

/** Returns a run's formats by name. An embed's missing `attrs` is normalized to `{}`. */
const valuesOf = ({ marks, embed }: Run): Record<string, JsonValue> =>
  embed ? { ...marks, [EMBEDDED]: { attrs: {}, ...embed } as JsonValue } : marks
