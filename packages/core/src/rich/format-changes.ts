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
    const marks = runChanges(block, shall.runs, knows)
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
  return Object.keys({ ...before, ...after })
    .filter((name) => !isSameJson(before[name] ?? null, after[name] ?? null))
    .map((name) => ({ name, value: after[name] ?? null, ...range }))
}

/** Diffs the inline formatting of two versions of a block. Changes to types that an editor lacks are unintentional. */
function runChanges({ from: start, runs: present }: StoredBlock, wanted: readonly Run[], knows: Knows): Wanted[] {
  const changes: Wanted[] = []
  for (let i = 0, k = 0, a = start, b = start; i < present.length && k < wanted.length;) {
    const old = present[i] as Run
    const shall = wanted[k] as Run
    const from = Math.max(a, b)
    const to = Math.min(a + old.text.length, b + shall.text.length)
    const isKnown = ({ name }: Wanted): boolean =>
      name === EMBEDDED ? !old.embed || knows(old.embed.type) : knows(name.split('/')[0] as string)
    if (from < to) changes.push(...valueChanges(valuesOf(old), valuesOf(shall), { from, to }).filter(isKnown))
    if (a + old.text.length === to) {
      a = to
      i += 1
    } else {
      b = to
      k += 1
    }
  }
  return changes
}

/** Returns a run's formats by name. An embed's missing `attrs` is normalized to `{}`. */
const valuesOf = ({ marks, embed }: Run): Record<string, JsonValue> =>
  embed ? { ...marks, [EMBEDDED]: { attrs: {}, ...embed } as JsonValue } : marks
