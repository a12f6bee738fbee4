/** Groups editor steps into edits, and compares the leaves before and after an edit. */
import type { Block } from '@joinery/core'
import type { BlockView } from '@joinery/core/internal'
import type { Node } from 'prosemirror-model'
import { Transaction } from 'prosemirror-state'
import { Mapping, ReplaceStep, type Step, type Transform } from 'prosemirror-transform'
import { FILLER, type Layout, type LeafStart } from '../layout/layout.ts'
import { type Leaf, leafAt, type Span } from '../layout/leaves.ts'
import { outsideOwnContainer } from '../render/project.ts'
import { leavesIn, Origins, type Window } from './origins.ts'
import { changedSpan, windowOf } from './window.ts'

/** A list of steps and the resulting document. */
export type Edit = { readonly steps: readonly Step[]; readonly doc: Node }

/**
 * Splits transforms into edits. Each replacement within a text block is separate, so that the text between two of them
 * is not rewritten. Other steps stay together, since a deletion plus an insertion may be a move.
 */
export function editsOf(transforms: readonly Transform[]): Edit[] {
  const edits: { steps: Step[]; doc: Node; isInline: boolean }[] = []
  for (const transform of transforms) {
    const { docs, doc: result } = transform
    for (const [i, step] of stepsOf(transform).entries()) {
      const [isInline, doc, last] = [isInlineStep(step, docs[i] as Node), docs[i + 1] ?? result, edits.at(-1)]
      if (last === undefined || last.isInline || isInline) edits.push({ steps: [step], doc, isInline })
      else {
        last.steps.push(step)
        last.doc = doc
      }
    }
  }
  return edits
}

export const asOneEdit = (transforms: readonly Transform[]): Edit => ({
  steps: transforms.flatMap(stepsOf),
  doc: (transforms.at(-1) as Transform).doc,
})

/**
 * Returns the steps that the user meant. ProseMirror finds a deletion by comparing the DOM, and among equal letters it
 * takes the one after the caret unless it saw Backspace within the last 100 ms. The new caret shows which one it was.
 */
function stepsOf(transform: Transform): readonly Step[] {
  const { steps, before, doc } = transform
  const [step, other] = steps
  if (other || !(step instanceof ReplaceStep && transform instanceof Transaction && transform.selectionSet))
    return steps
  const { head } = transform.selection
  if (head >= step.from || step.slice.size > 0) return steps
  const atCaret = new ReplaceStep(head, head + step.to - step.from, step.slice)
  return isInlineStep(atCaret, before) && atCaret.apply(before).doc?.eq(doc) ? [atCaret] : steps
}

/** Returns whether an edit deletes the character after a position. */
export function deletes({ steps }: Edit, position: number | undefined): boolean {
  return position !== undefined && new Mapping(steps.map((step) => step.getMap())).mapResult(position).deletedAfter
}

function isInlineStep(step: Step, doc: Node): boolean {
  if (!(step instanceof ReplaceStep) || step.slice.content.firstChild?.isBlock) return false
  const leaf = leafAt(doc, step.from)
  return leaf !== undefined && step.to < leaf.pos + leaf.node.nodeSize
}

/** The range of stored blocks that an edit replaces, and their replacements. */
export interface Replacement extends Span {
  readonly blocks: readonly Block[]
  /** The layout of the edited document once the blocks are written. */
  readonly layout: Layout
}

export class Comparison {
  readonly layout: Layout
  readonly old: Window
  readonly next: Window
  readonly origins: Origins
  readonly #doc: Node
  readonly #span: Span

  constructor(layout: Layout, { steps, doc }: Edit) {
    this.layout = layout
    this.#doc = doc
    this.#span = changedSpan(layout, doc)
    this.old = windowOf(layout, this.#span, layout.doc)
    this.next = windowOf(layout, this.#span, doc)
    const maps = steps.map((step) => step.getMap())
    this.origins = new Origins(this.old, this.next, maps)
  }

  /** Maps each pre-edit leaf to the stored block that it shows. Leaves that are not stored are omitted. */
  storedBlocks(text: BlockView): Map<Leaf, Block> {
    const leaves = leavesIn(this.old).filter(({ index }) => this.layout.startOf(index) !== FILLER)
    const numbers = leaves.map(({ index }) => this.layout.blocksBefore(index + 1) - 1)
    const first = numbers[0] ?? 0
    const blocks = text
      .slice(first, (numbers.at(-1) ?? -1) + 1)
      .map((block) => outsideOwnContainer(this.#doc.type.schema, block))
    return new Map(leaves.map((leaf, i) => [leaf, blocks[(numbers[i] as number) - first] as Block]))
  }

  /** @param starts the offset of each changed leaf within its stored block. */
  replacement(blocks: readonly Block[], starts: readonly LeafStart[]): Replacement {
    const { layout } = this
    const [first, end] = [layout.blocksBefore(this.#span.first), layout.blocksBefore(this.#span.end)]
    return { first, end, blocks, layout: layout.replace(this.#doc, this.#span, starts) }
  }
}
