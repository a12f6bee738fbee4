/** Builds a valid document from left to right, and adds the containers and empty blocks that the schema requires. */
import { type ContentMatch, Fragment, type Node, type NodeType } from 'prosemirror-model'
import { withAllowedMarks } from './nodes.ts'
import { evenRows, isTable } from './tables.ts'

/** A node whose children are still being added. */
interface Frame {
  readonly node: Node
  readonly children: Node[]
  match: ContentMatch
  /** Whether the node exists only because the schema requires it. */
  readonly isImplied: boolean
}

/**
 * Open nodes are addressed by depth; the top node has depth 0. The `fit…` methods try to make the innermost open node
 * accept a given type next. If that is impossible, they return false and change nothing.
 */
export class Builder {
  readonly #frames: Frame[]

  /** @param match the initial content match of the top node. */
  constructor(top: Node, match: ContentMatch) {
    this.#frames = [{ node: top, children: [], match, isImplied: false }]
  }

  get depth(): number {
    return this.#frames.length - 1
  }

  #frame(depth: number = this.depth): Frame {
    return this.#frames[depth] as Frame
  }

  /** Returns the types that the open node at `depth` accepts next. */
  nextTypes(depth: number): NodeType[] {
    const { match } = this.#frame(depth)
    return Array.from({ length: match.edgeCount }, (_, edge) => match.edge(edge).type)
  }

  typeAt(depth: number): NodeType | undefined {
    return this.#frames[depth]?.node.type
  }

  fit(type: NodeType, depth: number): boolean {
    const fits = this.#frame(depth).match.matchType(type) !== null
    if (fits) this.closeTo(depth)
    return fits
  }

  fitBehindFillers(node: Node, depth: number): boolean {
    const fillers = this.#frame(depth).match.fillBefore(Fragment.from(node))
    if (fillers === null) return false
    this.closeTo(depth)
    for (const filler of fillers.content) this.add(filler)
    return true
  }

  /**
   * Opens the wrapper nodes that `type` needs. Reuses the previous sibling if it is a wrapper added for the schema.
   * Otherwise tries the node at `depth` first, and then its last child.
   */
  fitInContainers(type: NodeType, depth: number): boolean {
    const last = this.#frames[depth + 1]
    const depths = last === undefined ? [depth] : last.isImplied ? [depth + 1, depth] : [depth, depth + 1]
    for (const each of depths) {
      const containers = this.#frame(each).match.findWrapping(type)
      if (containers === null || containers.some(({ inlineContent }) => inlineContent)) continue
      this.closeTo(each)
      for (const container of containers) this.open(container.create(), true)
      return true
    }
    return false
  }

  /** Appends a node and returns it, without any marks that its parent disallows. */
  add(node: Node): Node {
    const added = this.#accept(node)
    this.#frame().children.push(added)
    return added
  }

  open(node: Node, isImplied = false): void {
    this.#frames.push({ node: this.#accept(node), children: [], match: node.type.contentMatch, isImplied })
  }

  #accept(node: Node): Node {
    const parent = this.#frame()
    parent.match = parent.match.matchType(node.type) as ContentMatch
    return withAllowedMarks(parent.node.type, node)
  }

  closeTo(depth: number): void {
    while (this.depth > depth) {
      const node = closed(this.#frames.pop() as Frame)
      this.#frame().children.push(node)
    }
  }

  finish(): Node {
    this.closeTo(0)
    return closed(this.#frame())
  }
}

function closed({ node, children, match }: Frame): Node {
  const content = Fragment.from(isTable(node.type) ? evenRows(children) : children)
  return node.copy(match.validEnd ? content : content.append(match.fillBefore(Fragment.empty, true) ?? Fragment.empty))
}
