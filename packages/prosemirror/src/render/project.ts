/**
 * Projects stored blocks into an editor schema. Concurrent edits and other application versions can store structures
 * that the schema forbids. These are rendered as the closest valid structure, without losing text.
 */

import type { Block, Wrapper } from '@joinery/core'
import { difference } from '@joinery/core/internal'
import type { ContentMatch, Node, Schema } from 'prosemirror-model'
import { FILLER, type LeafStart } from '../layout/layout.ts'
import { countLeaves, listLeaves } from '../layout/leaves.ts'
import { nodeTypeFor } from '../names/equivalents.ts'
import { Builder } from './builder.ts'
import { contentFor, emptyNode, nodeOfRun } from './nodes.ts'

/** Limits nesting, because ProseMirror is recursive. Deeper containers are omitted, but their blocks are shown. */
export const DEPTH_MAX = 200

export interface Projection {
  readonly doc: Node
  readonly starts: readonly LeafStart[]
  /** False if trailing blocks were omitted because the top node could not accept them. */
  readonly isComplete: boolean
}

/** @param match the content match to start from, if the blocks are not the top node's first children. */
export function project(top: Node, blocks: readonly Block[], match: ContentMatch = top.type.contentMatch): Projection {
  if (top.inlineContent) return projectLine(top, blocks)
  const projector = new Projector(top, match)
  const isComplete = blocks.every((block) => projector.add(outsideOwnContainer(top.type.schema, block)))
  return { ...projector.finish(), isComplete }
}

/** Restores an image-only container. `set()` has no schema, so it stores such containers as text blocks. */
export function outsideOwnContainer(schema: Schema, block: Block): Block {
  const { type, attrs = {}, inside, runs } = block
  const known = nodeTypeFor(schema, type)
  if (runs.length === 0 || known === undefined || known.isLeaf || known.inlineContent) return block
  return { type: 'paragraph', inside: [...inside, { type, attrs, ref: runs }], runs }
}

/** Projects only the first block, for editors whose top node has inline content. */
function projectLine(top: Node, blocks: readonly Block[]): Projection {
  const inline = blocks[0]?.runs.map((run) => nodeOfRun(top.type.schema, run)) ?? []
  return { doc: top.copy(contentFor(top.type, inline)), starts: [0], isComplete: blocks.length === 1 }
}

/** The part of a stored block that one leaf shows. */
interface Piece {
  readonly start: LeafStart
  /** The leaf node without content, or undefined if the schema does not have its type. */
  readonly head: Node | undefined
  readonly inline: Node[]
}

/** Splits a block at each embed that the schema defines as a block node. */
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

/** Converts a stored block to a single editor node of the same type. Returns undefined if the schema forbids that. */
export function singleLeaf(schema: Schema, block: Block): Node | undefined {
  const pieces = piecesOf(schema, block)
  const leaf = pieces.length === 1 ? leafFor(pieces[0] as Piece) : undefined
  return leaf?.type === nodeTypeFor(schema, block.type) ? leaf : undefined
}

class Projector {
  readonly #schema: Schema
  readonly #builder: Builder
  readonly #starts = new Map<Node, LeafStart>()
  /** The previous block's containers and, for each, the depth of the open node that receives its children. */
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

  /** Opens a container and returns its depth. If the schema forbids it here, returns the parent's depth instead. */
  #open(wrapper: Wrapper): number {
    const [builder, depth] = [this.#builder, this.#depth]
    const node = emptyNode(this.#schema, wrapper)
    if (!node?.isBlock || node.isLeaf || node.inlineContent) return depth
    if (!builder.fit(node.type, depth)) {
      // Merge concurrently created containers if the schema allows only one.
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

  /** Finds a valid position for a piece and returns its leaf, falling back to another text block type. */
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
