/** Maps editor leaves to stored blocks. They mostly correspond one to one, so only exceptions are recorded. */
import { firstWhere } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import { countLeaves, leafAt, leafOf, recount, type Span } from './leaves.ts'
import { offsetAfter, unitsBefore } from './units.ts'

/** Marks an editor block that is not stored, such as a paragraph that the schema requires or a plugin appends. */
export const FILLER = -1

/**
 * The offset in its stored block at which a leaf begins, or `FILLER`. Nonzero only if the block is rendered as several
 * leaves, such as a paragraph containing an image in a schema where images are blocks.
 */
export type LeafStart = number

/** An editor leaf that is either not stored or a continuation of the previous stored block. */
interface Extra {
  readonly leaf: number
  readonly start: LeafStart
}

/** A position in the stored text. */
export interface BlockOffset {
  readonly block: number
  readonly offset: number
}

export class Layout {
  readonly doc: Node
  readonly #extras: readonly Extra[]

  constructor(doc: Node, extras: readonly Extra[] = []) {
    this.doc = doc
    this.#extras = extras
  }

  get leafCount(): number {
    return countLeaves(this.doc)
  }

  #extrasBefore(leaf: number): number {
    return firstWhere(this.#extras.length, (i) => (this.#extras[i] as Extra).leaf >= leaf)
  }

  startOf(leaf: number): LeafStart {
    const extra = this.#extras[this.#extrasBefore(leaf)]
    return extra?.leaf === leaf ? extra.start : 0
  }

  /** Returns the number of stored blocks that begin before an editor leaf. */
  blocksBefore(leaf: number): number {
    return leaf - this.#extrasBefore(leaf)
  }

  /** Returns the index of the first editor leaf that shows a stored block. */
  leafOf(block: number): number {
    return block + firstWhere(this.#extras.length, (i) => (this.#extras[i] as Extra).leaf - i > block)
  }

  /** Returns the layout for an edited document in which no leaves were added or removed. */
  withDoc(doc: Node): Layout {
    recount(this.doc, doc)
    return new Layout(doc, this.#extras)
  }

  /** Returns the layout for an edited document in which the leaves from `first` to `end` were replaced. */
  replace(doc: Node, { first, end }: Span, starts: readonly LeafStart[]): Layout {
    recount(this.doc, doc)
    const shift = starts.length - (end - first)
    return new Layout(doc, [
      ...this.#extras.filter(({ leaf }) => leaf < first),
      ...starts.map((start, i) => ({ leaf: first + i, start })).filter(({ start }) => start !== 0),
      ...this.#extras.filter(({ leaf }) => leaf >= end).map(({ leaf, start }) => ({ leaf: leaf + shift, start })),
    ])
  }

  /** Converts an editor position to a stored block and offset. Undefined between blocks and in unstored blocks. */
  placeAt(position: number): BlockOffset | undefined {
    const leaf = leafAt(this.doc, position)
    if (!leaf?.node.inlineContent || this.startOf(leaf.index) === FILLER) return undefined
    const offset = this.startOf(leaf.index) + unitsBefore(leaf.node, position - leaf.pos - 1)
    return { block: this.blocksBefore(leaf.index + 1) - 1, offset }
  }

  /** Converts a block and offset to an editor position. Undefined for a block without text, e.g. a horizontal rule. */
  positionOf({ block, offset }: BlockOffset): number | undefined {
    const first = this.leafOf(block)
    for (let index = this.leafOf(block + 1) - 1; index >= first; index -= 1) {
      const start = this.startOf(index)
      const leaf = start === FILLER || start > offset ? undefined : leafOf(this.doc, index)
      if (leaf?.node.inlineContent) return leaf.pos + 1 + offsetAfter(leaf.node, offset - start)
    }
    return undefined
  }
}
