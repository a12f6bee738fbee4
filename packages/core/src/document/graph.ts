/** Directed graphs without dangling edges. They are stored as maps of structs, so generic tools can read them. */
import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import type { Container } from '../kernel/container.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import { bare, requireResettable, type Spec } from '../kernel/spec.ts'
import { noteMade } from '../revocable/creation-undo.ts'
import { fill } from '../types/fill.ts'
import type { ElementJson, InitialValues } from '../types/json-of.ts'
import { takenIds } from '../types/new-ids.ts'
import type { OrMap } from '../types/or-map.ts'
import { checkKey, type Struct } from '../types/struct.ts'
import { EdgeIndex, type Ends, edgeId, endsOf, isGraphId } from './edge-index.ts'
import { pin } from './graph-undo.ts'
import { type FieldSpecs, orMap, type StructFields, type StructSpec, struct } from './schema.ts'

/** The schemas of a graph's nodes and edges. */
export interface GraphTypes<N extends FieldSpecs, E extends FieldSpecs> {
  /** The schema of each node's content. */
  readonly node: StructSpec<N>
  /** The schema of each edge's content. By default, edges have no content. */
  readonly edge?: StructSpec<E>
}

/** The constraints that a graph maintains, even under concurrent edits. */
export interface GraphOptions {
  /** Allows at most one edge from one node to another. Concurrently added duplicates merge into one edge. */
  readonly simple?: boolean
  /** Forbids cycles. If concurrent edges form a cycle, its oldest edge is hidden; see `Graph.hidden`. */
  readonly acyclic?: boolean
  /**
   * How to resolve a new edge whose node is deleted concurrently. `keep` (the default) restores the node.
   * `follow` hides the edge until the node exists again.
   */
  readonly edges?: 'keep' | 'follow'
}

/** A directed edge. */
export interface Edge<E> extends Ends {
  /** The edge's id, which starts with its endpoints: `from/to`. */
  readonly id: string
  /** The handle of the edge's content. */
  readonly value: E
}

/** A graph as plain data: nodes and edges by id. An edge id starts with its endpoints: `from/to`. */
export type GraphJson<N, E> = {
  /** The content of each node, by id. */
  readonly nodes: { readonly [id: string]: ElementJson<N> }
  /** The content of each visible edge, by id. */
  readonly edges: { readonly [id: string]: ElementJson<E> }
}

/**
 * A graph of records: `graph({ node: struct({ title: lww<string>() }), edge: struct({ kind: lww<string>() })
 * })`. Throws `CORE_SCHEMA_INVALID` for fields that cannot be reset.
 */
export function graph<N extends FieldSpecs, E extends FieldSpecs = Record<never, never>>(
  types: GraphTypes<N, E>,
  options: GraphOptions = {},
): Spec<Graph<StructFields<N>, StructFields<E>>> {
  type Made = Graph<StructFields<N>, StructFields<E>>
  const { node, edge = struct({}) as unknown as StructSpec<E> } = types
  for (const spec of [node, edge]) requireResettable(spec)
  const parts = { nodes: orMap(node as Spec), edges: orMap(edge as Spec) }
  const stored = struct(parts)
  const handle = (container: Container): Made => {
    const field = (name: keyof typeof parts): OrMap =>
      parts[name].handle((container as Struct).field(name, parts[name])) as OrMap
    return new Graph({ nodes: field('nodes'), edges: field('edges'), node, edge, options }) as Made
  }
  return { ...stored, handle, json: (container) => handle(container).toJSON() as unknown as JsonValue }
}

interface Parts {
  readonly nodes: OrMap
  readonly edges: OrMap
  readonly node: Spec
  readonly edge: Spec
  readonly options: GraphOptions
}

/**
 * A directed graph whose nodes and edges have content. It never shows an edge without both of its nodes.
 * @typeParam N the handle of a node's content.
 * @typeParam E the handle of an edge's content.
 */
export class Graph<N, E> extends Handle {
  readonly #nodes: OrMap
  readonly #edges: OrMap
  readonly #nodeSpec: Spec
  readonly #edgeSpec: Spec
  readonly #options: GraphOptions
  readonly #index: EdgeIndex
  readonly #newId: () => string

  /** Called by the `graph` spec. @internal */
  constructor({ nodes, edges, node, edge, options }: Parts) {
    super()
    this.#nodes = nodes
    this.#edges = edges
    this.#nodeSpec = node
    this.#edgeSpec = edge
    this.#options = options
    this.#index = EdgeIndex.of(nodes, edges, options.acyclic === true)
    this.#newId = takenIds(nodes)
  }

  /**
   * Creates a node and returns its handle. Nodes created concurrently with the same id merge into one. Throws
   * `CORE_VALUE_INVALID` for an invalid id, and `CORE_PRECONDITION_FAILED` if the id is in use.
   * @param values the initial content, in the format of `toJSON`.
   * @param at an optional application-defined id for the node.
   */
  create(values?: InitialValues<N>, { id = this.#newId() }: { readonly id?: string } = {}): N {
    if (!isGraphId(id)) refuse('CORE_VALUE_INVALID', 'a node id must be a string without "/"')
    if (this.#nodes.has(id)) refuse('CORE_PRECONDITION_FAILED', `node "${id}" already exists`)
    return this.#make(this.#nodes, this.#nodeSpec, id, values as JsonValue | undefined) as N
  }

  #make(map: OrMap, spec: Spec, id: string, values: JsonValue | undefined): unknown {
    const made = map.open(id, bare(spec))
    // Ensures that the entry exists even if it has no content.
    made[$.touch]()
    try {
      if (values !== undefined) fill(made, spec, values)
      noteMade(made)
    } catch (error) {
      // Leave no partial entry, in case the application catches the error inside the change.
      map.remove(id)
      throw error
    }
    return spec.handle(made)
  }

  /**
   * Adds an edge from one node to another. Throws `CORE_POSITION_INVALID` if either node does not exist, and
   * `CORE_PRECONDITION_FAILED` for a duplicate edge in a `simple` graph or a cycle in an `acyclic` graph.
   */
  connect(from: string, to: string, values?: InitialValues<E>): Edge<E> {
    for (const end of [from, to]) if (!this.#nodes.has(end)) refuse('CORE_POSITION_INVALID', `unknown node "${end}"`)
    const id = edgeId(from, to, this.#options.simple === true ? undefined : this.#newId())
    if (this.#edges.has(id)) refuse('CORE_PRECONDITION_FAILED', `edge from "${from}" to "${to}" already exists`)
    if (this.#options.acyclic === true && this.#index.leads(to, from)) {
      refuse('CORE_PRECONDITION_FAILED', `edge from "${from}" to "${to}" would form a cycle`)
    }
    checkKey(id)
    const value = this.#make(this.#edges, this.#edgeSpec, id, values as JsonValue | undefined) as E
    // Pin both nodes, so that they survive a concurrent deletion.
    if (this.#options.edges !== 'follow') for (const end of [from, to]) pin(this.#nodes, end)
    return { id, from, to, value }
  }

  /** Deletes a node and all its edges. @returns whether the node existed. */
  delete(id: string): boolean {
    if (!this.#nodes.has(id)) return false
    for (const edge of [...this.#index.touching(id)]) this.disconnect(edge)
    return this.#nodes.remove(id)
  }

  /** Deletes all nodes and edges. Concurrent additions are kept. */
  clear(): void {
    this.#edges.clear()
    this.#nodes.clear()
  }

  /** Deletes an edge. @returns whether the edge existed. */
  disconnect(edge: string): boolean {
    return this.#edges.remove(edge)
  }

  /** Returns whether a node with this id exists. */
  has(id: string): boolean {
    return this.#nodes.has(id)
  }

  /** Returns the node with an id, or undefined if it does not exist. */
  byId(id: string): N | undefined {
    return this.#nodes.has(id) ? (this.#nodes.open(id, this.#nodeSpec) as N) : undefined
  }

  /** The same as `byId`. */
  get(id: string): N | undefined {
    return this.byId(id)
  }

  /** Returns the edge with an id, or undefined if it does not exist or is hidden. */
  edge(id: string): Edge<E> | undefined {
    return this.#index.shows(id) ? this.#edge(id) : undefined
  }

  #edge(id: string): Edge<E> {
    return { id, ...(endsOf(id) as Ends), value: this.#edges.open(id, this.#edgeSpec) as E }
  }

  /** Returns a node's outgoing edges. O(out-degree). */
  edgesFrom(id: string): Edge<E>[] {
    return this.#index.from(id).map((edge) => this.#edge(edge))
  }

  /** Returns a node's incoming edges. O(in-degree). */
  edgesTo(id: string): Edge<E>[] {
    return this.#index.to(id).map((edge) => this.#edge(edge))
  }

  /** Returns all visible edges. */
  edges(): Edge<E>[] {
    return this.#index.all().map((edge) => this.#edge(edge))
  }

  /** Returns the edges hidden to break cycles. Such an edge reappears when another edge of its cycle is deleted. */
  hidden(): Edge<E>[] {
    return this.#index.hidden().map((edge) => this.#edge(edge))
  }

  /** Number of nodes. */
  get size(): number {
    return this.#nodes.size
  }

  /** Iterates over all nodes. */
  *[Symbol.iterator](): IterableIterator<N> {
    for (const id of this.#nodes.keys()) yield this.byId(id) as N
  }

  /** Returns the nodes and visible edges as plain data. */
  toJSON(): GraphJson<N, E> {
    const shown = Object.entries(this.#edges.toJSON()).filter(([id]) => this.#index.shows(id))
    return { nodes: this.#nodes.toJSON(), edges: Object.fromEntries(shown) } as unknown as GraphJson<N, E>
  }
}
