/**
 * Shows stored blocks in a schema. Concurrent edits and other versions of an application store what the schema does not
 * allow. That is shown as the nearest thing that it allows, with all of its text.
 */
import type { Block, Wrapper } from '@joinery/core'
import { difference } from '@joinery/core/internal'
import type { ContentMatch, Node, Schema } from 'prosemirror-model'
import { FILLER, type LeafStart } from '../layout/layout.ts'
import { countLeaves, listLeaves } from '../layout/leaves.ts'
import { Builder } from './builder.ts'
import { contentFor, emptyNode, nodeOfRun } from './nodes.ts'

/** ProseMirror recurses over the depth of a document. Deeper containers are not shown, but their blocks are. */
export const DEPTH_MAX = 200

export interface Projection {
  readonly doc: Node
  readonly starts: readonly LeafStart[]
  /** False if the top node had no room for the last blocks. */
  readonly isComplete: boolean
}

/** @param match what the top node takes first, if the blocks are not the first ones. */
export function project(top: Node, blocks: readonly Block[], match: ContentMatch = top.type.contentMatch): Projection {
  if (top.inlineContent) return projectLine(top, blocks)
  const projector = new Projector(top, match)
  const isComplete = blocks.every((block) => projector.add(outsideOwnContainer(top.type.schema, block)))
  return { ...projector.finish(), isComplete }
}

/** `set()` has no schema, so it stores a container with nothing but images as one block with embeds. */
export function outsideOwnContainer(schema: Schema, block: Block): Block {
  const { type, attrs = {}, inside, runs } = block
  const known = schema.nodes[type]
  if (runs.length === 0 || known === undefined || known.isLeaf || known.inlineContent) return block
  return { type: 'paragraph', inside: [...inside, { type, attrs, ref: runs }], runs }
}

/** An editor without blocks shows the first one. */
function projectLine(top: Node, blocks: readonly Block[]): Projection {
  const inline = blocks[0]?.runs.map((run) => nodeOfRun(top.type.schema, run)) ?? []
  return { doc: top.copy(contentFor(top.type, inline)), starts: [0], isComplete: blocks.length === 1 }
}

/** What one leaf shows of a block. */
interface Piece {
  readonly start: LeafStart
  /** The empty leaf, if the schema has it. */
  readonly head: Node | undefined
  readonly inline: Node[]
}

/** Splits a block at embeds that the schema only has as blocks. */
function piecesOf(schema: Schema, block: Block): Piece[] {
  const head = emptyNode(schema, block)
  const pieces: Piece[] = []
  let start = 0
  for (const run of block.runs) {
    const node = nodeOfRun(schema, run)
    const last = pieces.at(-1)
    if (node.isBlock) pieces.push({ start, head: node, inline: [] })
    else if (last?.inline.length) last.inline.push(node)
    else pieces.push({ start, head, inline: [node] })
    start += run.text.length
  }
  return pieces.length > 0 ? pieces : [{ start, head, inline: [] }]
}

function leafFor({ head, inline }: Omit<Piece, 'start'>): Node | undefined {
  const content = head?.isBlock ? contentFor(head.type, inline) : undefined
  return content && head?.copy(content)
}

/** The leaf for a block; undefined unless the schema can show it as one leaf of its own type. */
export function singleLeaf(schema: Schema, block: Block): Node | undefined {
  const pieces = piecesOf(schema, block)
  const leaf = pieces.length === 1 ? leafFor(pieces[0] as Piece) : undefined
  return leaf?.type.name === block.type ? leaf : undefined
}

class Projector {
  readonly #schema: Schema
  readonly #builder: Builder
  readonly #starts = new Map<Node, LeafStart>()
  /** The containers of the last block, and for each the depth of the node that takes its children. */
  #inside: readonly Wrapper[] = []
  #depths: number[] = []

  constructor(top: Node, match: ContentMatch) {
    this.#schema = top.type.schema
    this.#builder = new Builder(top, match)
  }

  get #depth(): number {
    return this.#depths.at(-1) ?? 0
  }

  /** Returns false if there is no room for the block. */
  add(block: Block): boolean {
    const inside = block.inside.slice(0, DEPTH_MAX)
    this.#depths.length = difference(this.#inside, inside, (a, b) => a.ref === b.ref).start
    this.#inside = inside
    for (const wrapper of inside.slice(this.#depths.length)) this.#depths.push(this.#open(wrapper))
    return piecesOf(this.#schema, block).every((piece) => this.#addPiece(piece))
  }

  /** Returns the depth that takes the children. That is the parent's if the container cannot be shown. */
  #open(wrapper: Wrapper): number {
    const [builder, depth] = [this.#builder, this.#depth]
    const node = emptyNode(this.#schema, wrapper)
    if (!node?.isBlock || node.isLeaf || node.inlineContent) return depth
    if (!builder.fit(node.type, depth)) {
      // Two people have each created a container of which there can be only one.
      if (builder.typeAt(depth + 1) === node.type) return depth + 1
      if (!this.#makeRoom(node, depth)) return depth
    }
    builder.open(node)
    return builder.depth
  }

  #makeRoom(node: Node, depth: number): boolean {
    return this.#builder.fitBehindFillers(node, depth) || this.#builder.fitInContainers(node.type, depth)
  }

  #addPiece(piece: Piece): boolean {
    for (let depth = this.#depth; depth >= 0; depth -= 1) {
      const leaf = this.#fitLeaf(piece, depth)
      if (leaf === undefined) continue
      this.#starts.set(this.#builder.add(leaf), piece.start)
      this.#depths = this.#depths.map((each) => Math.min(each, depth))
      return true
    }
    return false
  }

  /** Makes room for a piece, and returns its leaf: of its own type if possible, or else of another text block. */
  #fitLeaf(piece: Piece, depth: number): Node | undefined {
    const builder = this.#builder
    const own = leafFor(piece)
    if (own && builder.fit(own.type, depth)) return own
    if (own && !own.isTextblock && this.#makeRoom(own, depth)) return own
    const substitutes = [
      this.#schema.nodes.paragraph ?? [],
      builder.nextTypes(depth),
      Object.values(this.#schema.nodes),
    ]
      .flat()
      .filter((type) => type.isTextblock && !type.hasRequiredAttrs())
      .flatMap((type) => leafFor({ head: type.create(), inline: piece.inline }) ?? [])
    return (
      substitutes.find(({ type }) => builder.fit(type, depth)) ??
      [own ?? [], substitutes].flat().find((leaf) => this.#makeRoom(leaf, depth))
    )
  }

  finish(): Omit<Projection, 'isComplete'> {
    const doc = this.#builder.finish()
    const leaves = listLeaves(doc, { first: 0, end: countLeaves(doc) })
    return { doc, starts: leaves.map(({ node }) => this.#starts.get(node) ?? FILLER) }
  }
}
