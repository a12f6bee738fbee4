/** Computes the stored blocks that result from a user's edit. */

import type { Block, NodeHead, RichText, Run } from '@joinery/core'
import { firstWhere, isSameHead, sliceRuns } from '@joinery/core/internal'
import { ReplaceStep } from 'prosemirror-transform'
import type { Layout, LeafStart } from '../layout/layout.ts'
import type { Leaf } from '../layout/leaves.ts'
import { unitsBefore } from '../layout/units.ts'
import { markTypeFor, shows } from '../names/equivalents.ts'
import { isTable } from '../render/tables.ts'
import { Containers, chainOf, type Link } from './containers.ts'
import { Comparison, type Edit, type Replacement } from './edit.ts'
import type { Kept, Lineage } from './match.ts'
import { type FormerRuns, mergeHead, mergeRuns } from './merge.ts'
import { isEmptyCell } from './origins.ts'
import { headOf, runOf } from './stored-form.ts'

const lengthOf = (runs: readonly Run[]): number => runs.reduce((sum, { text }) => sum + text.length, 0)

export class UserEdit {
  /** The edit's start in the old document, if known. Disambiguates a letter typed next to an identical letter. */
  readonly position: number | undefined
  readonly #text: RichText
  readonly #comparison: Comparison
  readonly #stored: ReadonlyMap<Leaf | undefined, Block>
  readonly #chains: ReadonlyMap<Leaf | undefined, readonly Link[]>
  readonly #storedLeaves: readonly Leaf[]
  readonly #containers: Containers

  constructor(layout: Layout, edit: Edit, text: RichText) {
    const [step] = edit.steps
    this.position = step instanceof ReplaceStep ? step.from : undefined
    this.#text = text
    this.#comparison = new Comparison(layout, edit)
    const stored = this.#comparison.storedBlocks(text)
    const chains = new Map([...stored].map(([leaf, block]) => [leaf, chainOf(leaf, block)]))
    this.#stored = stored
    this.#chains = chains
    this.#storedLeaves = [...stored.keys()]
    this.#containers = new Containers(this.#comparison.origins, chains)
  }

  replacement(): Replacement & Lineage {
    const { old, next, origins } = this.#comparison
    const blocks: Block[] = []
    const starts: LeafStart[] = []
    /** The index of the most recently visited old leaf, ignoring moved leaves. */
    let passed = old.before.at(-1)?.index ?? -1
    for (const [i, leaf] of next.changed.entries()) {
      const { head, tail, isMoved } = origins.ofLeaf(leaf)
      const chain = (isMoved ? undefined : this.#chains.get(head ?? tail)) ?? this.#chainBehind(passed, leaf)
      const block = { ...this.#head(leaf), inside: this.#containers.around(leaf, chain), runs: this.#runs(leaf) }
      const isPiece = this.#continuesBlock(leaf, next.changed[i - 1]) && canJoin(blocks.at(-1) as Block, block)
      const begun = isPiece ? (blocks.pop() as Block).runs : []
      starts.push(lengthOf(begun))
      blocks.push({ ...block, runs: [...begun, ...block.runs] })
      if (!isMoved) passed = (tail ?? head)?.index ?? passed
    }
    const replacement = this.#comparison.replacement(blocks, starts)
    return { ...replacement, ...this.#lineage(replacement) }
  }

  #lineage({ first, layout: edited }: Replacement): Lineage {
    const { layout, next, origins } = this.#comparison
    const [kept, added]: [Kept[], Map<number, boolean>] = [[], new Map()]
    const pulled = new Map<number, number>()
    for (const leaf of next.changed.filter(({ index }) => edited.startOf(index) === 0)) {
      const { head, tail, isMoved = false } = origins.ofLeaf(leaf)
      const wanted = edited.blocksBefore(leaf.index) - first
      const isInFormerTable = leaf.parents.some((parent) => isTable(parent.node.type) && origins.ofContainer(parent))
      const isWhole = head !== undefined && head === tail && layout.startOf(head.index) === 0
      if (isWhole && (isInFormerTable || leaf.node.isLeaf || !isMoved))
        kept.push({ former: layout.blocksBefore(head.index) - first, wanted, isMoved, isInCell: isInFormerTable })
      if (!this.#stored.has(head ?? tail)) added.set(wanted, leaf.node.isLeaf || isInFormerTable || isEmptyCell(leaf))
      const source = origins.pulledInto(leaf)
      if (source) pulled.set(wanted, layout.blocksBefore(source.index + 1) - 1 - first)
    }
    return { kept, added, pulled }
  }

  /** Returns a predicate that is false for marks the editor cannot show. Their ranges follow the stored text. */
  knownTypes(): (type: string) => boolean {
    const { schema } = this.#comparison.layout.doc.type
    const names = [...this.#stored.values()].flatMap(({ runs }) => runs.flatMap(({ marks }) => Object.keys(marks)))
    const unknown = new Set(
      names.map((name) => name.split('/')[0] as string).filter((type) => !markTypeFor(schema, type)),
    )
    return (type) => !unknown.has(type)
  }

  #chainBehind(passed: number, leaf: Leaf): readonly Link[] {
    const leaves = this.#storedLeaves
    const next = firstWhere(leaves.length, (i) => (leaves[i] as Leaf).index > passed)
    return this.#containers.chainBetween(leaf, this.#chains.get(leaves[next - 1]), this.#chains.get(leaves[next]))
  }

  /** Whether a leaf and the one before it belong to the same stored block, and at least one of the two is an embed. */
  #continuesBlock(leaf: Leaf, previous: Leaf | undefined): boolean {
    if (previous === undefined || !(leaf.node.isLeaf || previous.node.isLeaf)) return false
    const { origins } = this.#comparison
    const block = this.#stored.get(origins.ofLeaf(leaf).head)
    return block !== undefined && block === this.#stored.get(origins.ofLeaf(previous).tail)
  }

  /** Whether an editor block, such as an image, is stored as an inline embed. */
  #isEmbed({ node }: Leaf, origin: Leaf | undefined): boolean {
    return node.isLeaf && node.type === origin?.node.type && (this.#stored.get(origin)?.runs.length ?? 0) > 0
  }

  #head(leaf: Leaf): NodeHead {
    const { head, tail } = this.#comparison.origins.ofLeaf(leaf)
    const origin = head ?? tail
    const stored = this.#stored.get(origin)
    if (origin === undefined || stored === undefined) return headOf(leaf.node)
    if (this.#isEmbed(leaf, origin)) return { type: stored.type, attrs: stored.attrs ?? {} }
    if (stored.runs.length > 0 || shows(origin.node, stored)) return mergeHead(stored, origin.node, leaf.node)
    // The leaf was an empty placeholder for another stored type. Store the editor's type instead in two cases: for a
    // new document's paragraph, and after a split, which would otherwise duplicate a node such as an unknown image.
    const isNew = stored.type === 'paragraph' || head === undefined
    return isNew ? headOf(leaf.node) : mergeHead(stored, origin.node, leaf.node)
  }

  #runs(leaf: Leaf): Run[] {
    const { origins } = this.#comparison
    const { head, tail = origins.pulledInto(leaf) } = origins.ofLeaf(leaf)
    const first = this.#formerRuns(head)
    const last = tail === head ? first : this.#formerRuns(tail)
    const offset = head === undefined || this.position === undefined ? -1 : this.position - head.pos - 1
    const changedAt = head && offset >= 0 ? unitsBefore(head.node, offset) : undefined
    return mergeRuns(leaf.node.type.schema, this.#shownRuns(leaf, head), first, last, changedAt)
  }

  #shownRuns(leaf: Leaf, origin: Leaf | undefined): Run[] {
    return (this.#isEmbed(leaf, origin) ? [leaf.node] : leaf.node.children).map((node) => runOf(node, this.#text))
  }

  #formerRuns(leaf: Leaf | undefined): FormerRuns | undefined {
    const block = this.#stored.get(leaf)
    if (leaf === undefined || block === undefined) return undefined
    const stored = sliceRuns(block.runs, this.#comparison.layout.startOf(leaf.index))
    return { stored, shown: this.#shownRuns(leaf, leaf) }
  }
}

const canJoin = (a: Block, b: Block): boolean =>
  a.runs.length > 0 && b.runs.length > 0 && a.inside.at(-1) === b.inside.at(-1) && isSameHead(a, b)
