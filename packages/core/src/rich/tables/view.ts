/** A view of a text's blocks with tables laid out by row and column ids, as editors display them. */
import type { OrMap } from '../../types/or-map.ts'
import type { MatchedWrite } from '../block-writer.ts'
import type { Block, PlacedBlock } from '../blocks.ts'
import { REMOVED } from '../names.ts'
import { RichIndex, type RichParts } from '../rich-index.ts'
import type { StoredBlock } from '../stored-blocks.ts'
import { arrangeTables } from './arrange.ts'
import { LABELLED } from './labels.ts'

/** A displayed block. Empty filler cells are not stored, and so have no positions. */
type ShownBlock = Block & Partial<PlacedBlock>

export interface BlockView {
  readonly versions: readonly object[]
  readonly structure: object
  blockAt(position: number): number
  slice(first: number, end: number): ShownBlock[]
}

/** The part of `RichText` that tables use. */
export interface StoredBlocks extends BlockView {
  /** @internal */
  readonly parts: RichParts
  blocks(): PlacedBlock[]
  replace(first: number, end: number, wanted: readonly Block[], options: MatchedWrite): unknown
}

export interface ArrangedBlock extends Block {
  /** The block's index among the stored blocks. */
  readonly source?: number
  /** The block's start index in the stored text. */
  readonly from?: number
}

type Arrangement = readonly ArrangedBlock[] | undefined

interface Cached {
  /** The cache key from `stateOf`. Its identity is stable across edits that change only text. */
  readonly state: readonly unknown[]
  readonly blocks: Arrangement
  /** The versions of the stored blocks; empty if no table needs rearranging. */
  readonly versions: readonly object[]
}

const cache = new WeakMap<RichIndex, Cached>()

/** Returns the values that the table layout depends on, as a cache key. */
function stateOf(index: RichIndex): unknown[] {
  const loose = index.rare.filter(({ name, from, to }) => name === REMOVED && from < to).map(({ key }) => key)
  return [index.layout, index.containers.version, index.containers.revision, index.size, loose.join()]
}

/** Updates the text of cached blocks. Returns undefined if a cell may have become empty or non-empty. */
function withNewText(index: RichIndex, known: Cached): Cached | undefined {
  if (!known.blocks) return known
  const versions = index.versions()
  if (versions === known.versions) return known
  const blocks = known.blocks.slice()
  for (let i = 0; i < versions.length; i += 1) {
    if (versions[i] === known.versions[i]) continue
    const at = shownIndex(blocks, i)
    const former = blocks[at]
    const { type, attrs, runs } = index.blocks(i, i + 1)[0] as StoredBlock
    if (former?.type !== type || (former.runs.length === 0) !== (runs.length === 0)) return undefined
    blocks[at] = { ...former, attrs, runs }
  }
  return { ...known, blocks, versions }
}

const shownIndex = (blocks: readonly ArrangedBlock[], stored: number): number =>
  blocks.findIndex(({ source }) => source === stored)

/** Returns the blocks with their tables laid out, or undefined if all tables are displayed as stored. */
export function arrangementOf(text: StoredBlocks): Arrangement {
  return upToDate(text)?.blocks
}

function upToDate({ parts }: StoredBlocks): Cached | undefined {
  if (!parts.containers.has(LABELLED)) return undefined
  const index = RichIndex.of(parts)
  const known = cache.get(index)
  const state = stateOf(index)
  const isValid = known?.state.every((each, i) => each === state[i])
  const next = (known && isValid && withNewText(index, known)) || { state, ...arrangeAll(index, parts.containers) }
  cache.set(index, next)
  return next
}

function arrangeAll(index: RichIndex, containers: OrMap): Omit<Cached, 'state'> {
  const stored = index.blocks().map(({ type, attrs, runs, inside, from }, source) => ({
    from,
    type,
    attrs,
    runs,
    source,
    inside: index.containers.around(inside),
  }))
  const arranged = arrangeTables(containers, stored)
  return arranged === stored ? { blocks: undefined, versions: [] } : { blocks: arranged, versions: index.versions() }
}

export function arrangedView(text: StoredBlocks): BlockView {
  const known = upToDate(text)
  if (!known?.blocks) return text
  const { blocks, state } = known
  return {
    versions: blocks,
    structure: state,
    slice(first, end) {
      const all = end - first > 1 ? text.blocks() : []
      return blocks.slice(first, end).map(({ source, from: _stored, ...block }) => ({
        ...(source !== undefined && (all[source] ?? text.slice(source, source + 1)[0])),
        ...block,
      }))
    },
    blockAt(position) {
      const stored = text.blockAt(position)
      const shown = shownIndex(blocks, stored)
      return shown < 0 ? Math.min(stored, blocks.length - 1) : shown
    },
  }
}
