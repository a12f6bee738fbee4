/**
 * The content of a plain value that was converted into a list or text, inside a map or list. In a change, it begins the
 * extension (see `revocable.ts`), because the marks may refer to it.
 */
import { spend } from '../../budget.ts'
import { dotActor, dotCounter } from '../../causality/dot.ts'
import { added, NOTHING_YET } from '../../lists.ts'
import type { Content } from '../../revocable/marks.ts'
import * as tags from '../../types/tag-numbers.ts'
import type * as codec from '../codec.ts'
import type { Decoder } from '../container.ts'
import type { Apply } from '../contract.ts'
import { writeDot } from '../dots.ts'
import * as $ from '../members.ts'
import { hasExtension } from '../parts.ts'
import type { Revocable } from './revocable.ts'
import type { Entry } from './run-block.ts'
import { firstDot, type Ids, ROOT, readIdRun } from './runs.ts'

/** Begins the content of a converted value. */
const ORIGINAL = 1

const originalOf = <C>(ids: Ids, content: C): Entry<C> => ({
  run: { ...ids, deleted: false, placement: ROOT, offset: 0 },
  content,
})

/** Writes the ids of a converted value. Its content follows, except in a stand-in. */
export function beginOriginal(out: codec.Encoder, first: number, count: number): void {
  out.writer.byte(ORIGINAL)
  writeDot(out, first)
  out.writer.varint(count)
}

/** Reads the converted values at the start of an extension. Throws `CORE_DECODE_*`. */
export function readOriginals<C>(input: codec.Decoder, readContent: (count: number) => C): Entry<C>[] {
  const { reader } = input
  let originals: Entry<C>[] = NOTHING_YET
  while (!input.context && hasExtension(input) && reader.bytes[reader.at] === ORIGINAL) {
    reader.byte()
    const ids = readIdRun(input)
    if (!input.site.isDerived(ids.actor)) reader.invalid('unknown id')
    input.converts?.(ids.actor)
    originals = added(originals, originalOf(ids, readContent(ids.count)))
  }
  return originals
}

/** Adds the content of a converted value, with derived ids from `first` on. */
export function addOriginal<C extends Content>(list: Revocable<C>, first: number, content: C): void {
  const count = content.length
  if (count === 0) return
  spend(0, count)
  list[$.touch]()
  const writeEarlier = list[$.writeOriginals]
  list[$.writeOriginals] = (out) => {
    writeEarlier?.(out)
    beginOriginal(out, first, count)
    list[$.writeContent](out, [{ content, from: 0, count }])
    list[$.writeOriginals] = undefined
  }
  join(list, originalOf({ actor: dotActor(first), counter: dotCounter(first), count }, content))
}

/** Reads the values that a change has converted into a list or text. A field of a record has none. */
export function readConversions<C extends Content>(list: Revocable<C>, input: Decoder): Apply | undefined {
  if (list[$.place].parent?.[$.tag] === tags.struct) return undefined
  const isLost = input.reserved !== undefined
  const originals = readOriginals(input, (count) => (isLost ? undefined : list[$.readContent](input, count)) as C)
  if (originals.length === 0) return undefined
  return () => {
    for (const original of originals) (isLost ? reserve : join)(list, original)
  }
}

function join<C extends Content>(list: Revocable<C>, original: Entry<C>): void {
  const { run, content } = original
  list[$.integrate](original)
  list[$.deletions]?.reveal({ first: firstDot(run), count: run.count, content })
}

/** Adds placeholders for a converted value that is lost. */
function reserve<C extends Content>(list: Revocable<C>, { run, content }: Entry<C>): void {
  if (list[$.sequence].has(run.actor, run.counter)) return
  list[$.openDeletions]().reserve({ first: firstDot(run), count: run.count })
  list[$.integrate]({ run: { ...run, deleted: true }, content })
}
