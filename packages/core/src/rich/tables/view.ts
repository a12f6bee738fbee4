/** The blocks of a text with its tables arranged, as editors show them. */
import type { Block } from '../blocks.ts'
import { REMOVED } from '../names.ts'
import { RichIndex } from '../rich-index.ts'
import type { PlacedBlock, RichText } from '../rich-text.ts'
import { arrangeTables } from './arrange.ts'
import { LABELLED } from './labels.ts'

/** An empty cell that is not stored has no positions. */
type ShownBlock = Block & Partial<PlacedBlock>

export interface BlockView extends Pick<RichText, 'versions' | 'structure' | 'blockAt'> {
  slice(first: number, end: number): ShownBlock[]
}

export interface ArrangedBlock extends Block {
  /** Its number among the stored blocks. */
  readonly source?: number
  /** Where it begins in the stored text. */
  readonly from?: number
}

type Arrangement = readonly ArrangedBlock[] | undefined

const cache = new WeakMap<RichIndex, { readonly state: readonly unknown[]; readonly blocks: Arrangement }>()

/** What an arrangement depends on. Whether one is needed does not depend on the text of blocks. */
function stateOf(index: RichIndex, blocks: Arrangement): unknown[] {
  const loose = index.rare.filter(({ name, from, to }) => name === REMOVED && from < to).map(({ key }) => key)
  return [index.layout, index.containers.version, index.size, loose.join(), blocks && index.lines.share()]
}

/** Undefined if all tables show as they are stored. */
export function arrangementOf(text: RichText): Arrangement {
  const { containers } = text.parts
  if (!containers.has(LABELLED)) return undefined
  const index = RichIndex.of(text.parts)
  const known = cache.get(index)
  if (known && stateOf(index, known.blocks).every((each, i) => each === known.state[i])) return known.blocks
  const stored = index.blocks().map(({ type, attrs, runs, inside, from }, source) => ({
    from,
    type,
    attrs,
    runs,
    source,
    inside: index.containers.around(inside),
  }))
  const arranged = arrangeTables(containers, stored)
  const blocks = arranged === stored ? undefined : arranged
  cache.set(index, { state: stateOf(index, blocks), blocks })
  return blocks
}

export function arrangedView(text: RichText): BlockView {
  const blocks = arrangementOf(text)
  if (!blocks) return text
  return {
    versions: blocks,
    structure: blocks,
    slice(first, end) {
      const all = end - first > 1 ? text.blocks() : []
      return blocks.slice(first, end).map(({ source, from: _stored, ...block }) => ({
        ...(source !== undefined && (all[source] ?? text.slice(source, source + 1)[0])),
        ...block,
      }))
    },
    blockAt(position) {
      const stored = text.blockAt(position)
      const shown = blocks.findIndex(({ source }) => source === stored)
      return shown < 0 ? Math.min(stored, blocks.length - 1) : shown
    },
  }
}
