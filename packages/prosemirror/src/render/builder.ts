/** Builds a valid document from left to right, and adds the containers and empty blocks that the schema requires. */
import { type ContentMatch, Fragment, type Node, type NodeType } from 'prosemirror-model'
import { withAllowedMarks } from './nodes.ts'
import { evenRows, isTable } from './tables.ts'

/** A node that is still open. */
interface Frame {
  readonly node: Node
  readonly children: Node[]
  match: ContentMatch
  /** Whether it is there only because the schema requires it. */
  readonly isImplied: boolean
}

/**
 * A depth names an open node; the top node has 0. The methods that return a boolean try to make the innermost open node
 * one that takes a type next, and change nothing if they fail.
 */
export class Builder {
  readonly #frames: Frame[]

  /** @param match what the top node takes first. */
  constructor(top: Node, match: ContentMatch) {
    this.#frames = [{ node: top, children: [], match, isImplied: false }]
  }

  get depth(): number {
    return this.#frames.length - 1
  }

  #frame(depth: number = this.depth): Frame {
    return this.#frames[depth] as Frame
  }

  /** The types that a node takes next. */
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

  /** Neighbours share an implied container. A node that is full passes the type on to its last child. */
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

  /** Returns the node as it was added. */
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
