/** Graphs: nodes by id, and edges whose ends exist. They are stored as maps of records, so every tool that reads these types reads them. */
import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import type { Container } from '../kernel/container.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import { requireResettable, type Spec } from '../kernel/spec.ts'
import { fill } from '../types/fill.ts'
import type { ElementJson, InitialValues } from '../types/json-of.ts'
import { takenIds } from '../types/new-ids.ts'
import type { OrMap } from '../types/or-map.ts'
import { checkKey, type Struct } from '../types/struct.ts'
import { EdgeIndex, type Ends, edgeId, endsOf, isGraphId } from './edge-index.ts'
import { pin } from './graph-undo.ts'
import { type FieldSpecs, orMap, type StructFields, type StructSpec, struct } from './schema.ts'

export interface GraphTypes<N extends FieldSpecs, E extends FieldSpecs> {
  /** The content of nodes. */
  readonly node: StructSpec<N>
  /** The content of edges. By default they have none. */
  readonly edge?: StructSpec<E>
}

export interface GraphOptions {
  /** At most one edge leads from one node to another: two people who draw it at the same time draw one. */
  readonly simple?: boolean
  /** No edges lead in a circle. Where concurrent edges would, the oldest of them gives way: see `Graph.hidden`. */
  readonly acyclic?: boolean
  /**
   * What becomes of an edge whose node is deleted at the same time. By default the edge keeps the node, which comes back without its content.
   * `follow`: the edge is hidden until there is such a node again.
   */
  readonly edges?: 'keep' | 'follow'
}

/** An edge, which leads from one node to another. */
export interface Edge<E> extends Ends {
  readonly id: string
  /** The handle of its content. */
  readonly value: E
}

/** The plain data of a graph: nodes and edges by id. The id of an edge begins with its ends: `from/to`. */
export type GraphJson<N, E> = {
  readonly nodes: { readonly [id: string]: ElementJson<N> }
  readonly edges: { readonly [id: string]: ElementJson<E> }
}

/**
 * A graph of records: `graph({ node: struct({ title: lww<string>() }), edge: struct({ kind: lww<string>() }) })`. Throws `CORE_SCHEMA_INVALID` for
 * fields that cannot be reset.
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

/** The same type, with the container itself as its handle. */
const bare = (spec: Spec): Spec<Container> => ({ ...spec, handle: (made) => made })

/**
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

  /** Schemas make it. @internal */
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
   * Creates a node and answers its handle. Devices that create one id at the same time make one node.
   * @param values initial content, as `toJSON` has it.
   * @param at its id, where the application has one. Throws `CORE_VALUE_INVALID` for text that cannot be one, and `CORE_PRECONDITION_FAILED` for that of
   * a node that is there.
   */
  create(values?: InitialValues<N>, { id = this.#newId() }: { readonly id?: string } = {}): N {
    if (!isGraphId(id)) refuse('CORE_VALUE_INVALID', 'the id of a node is text without "/"')
    if (this.#nodes.has(id)) refuse('CORE_PRECONDITION_FAILED', `there is a node "${id}"`)
    return this.#make(this.#nodes, this.#nodeSpec, id, values as JsonValue | undefined) as N
  }

  #make(map: OrMap, spec: Spec, id: string, values: JsonValue | undefined): unknown {
    const made = map.open(id, bare(spec))
    // So that it is there without content, too.
    made[$.touch]()
    try {
      if (values !== undefined) fill(made, spec, values)
    } catch (error) {
      // If the application catches this within the change, nothing of it remains.
      map.remove(id)
      throw error
    }
    return spec.handle(made)
  }

  /**
   * Draws an edge from one node to another. Throws `CORE_POSITION_INVALID` where one of them is not there, and `CORE_PRECONDITION_FAILED` where the options
   * of the graph forbid the edge: a second one between two nodes, or a circle.
   */
  connect(from: string, to: string, values?: InitialValues<E>): Edge<E> {
    for (const end of [from, to]) if (!this.#nodes.has(end)) refuse('CORE_POSITION_INVALID', `no node "${end}"`)
    const id = edgeId(from, to, this.#options.simple === true ? undefined : this.#newId())
    if (this.#edges.has(id)) refuse('CORE_PRECONDITION_FAILED', `there is an edge from "${from}" to "${to}"`)
    if (this.#options.acyclic === true && this.#index.leads(to, from)) {
      refuse('CORE_PRECONDITION_FAILED', `"${to}" leads to "${from}" already`)
    }
    checkKey(id)
    const value = this.#make(this.#edges, this.#edgeSpec, id, values as JsonValue | undefined) as E
    // Whoever deletes a node at the same time has not seen this, so the node stays.
    if (this.#options.edges !== 'follow') for (const end of [from, to]) pin(this.#nodes, end)
    return { id, from, to, value }
  }

  /** Deletes a node with all edges that begin or end there. @returns whether it was there. */
  delete(id: string): boolean {
    if (!this.#nodes.has(id)) return false
    for (const edge of [...this.#index.touching(id)]) this.disconnect(edge)
    return this.#nodes.remove(id)
  }

  /** Deletes all nodes and edges. What others add at the same time stays. */
  clear(): void {
    this.#edges.clear()
    this.#nodes.clear()
  }

  /** Deletes an edge. @returns whether it was there. */
  disconnect(edge: string): boolean {
    return this.#edges.remove(edge)
  }

  has(id: string): boolean {
    return this.#nodes.has(id)
  }

  /** The node with an id; undefined where there is none. */
  byId(id: string): N | undefined {
    return this.#nodes.has(id) ? (this.#nodes.open(id, this.#nodeSpec) as N) : undefined
  }

  /** The same as `byId`. */
  get(id: string): N | undefined {
    return this.byId(id)
  }

  /** The edge with an id; undefined where there is none, and where it is hidden. */
  edge(id: string): Edge<E> | undefined {
    return this.#index.shows(id) ? this.#edge(id) : undefined
  }

  #edge(id: string): Edge<E> {
    return { id, ...(endsOf(id) as Ends), value: this.#edges.open(id, this.#edgeSpec) as E }
  }

  /** The edges that begin at a node. O(their number). */
  edgesFrom(id: string): Edge<E>[] {
    return this.#index.from(id).map((edge) => this.#edge(edge))
  }

  /** The edges that end at a node. O(their number). */
  edgesTo(id: string): Edge<E>[] {
    return this.#index.to(id).map((edge) => this.#edge(edge))
  }

  /** All edges that show. */
  edges(): Edge<E>[] {
    return this.#index.all().map((edge) => this.#edge(edge))
  }

  /** Edges that gave way because they would close a circle. One shows again when another edge of the circle is deleted. */
  hidden(): Edge<E>[] {
    return this.#index.hidden().map((edge) => this.#edge(edge))
  }

  /** Number of nodes. */
  get size(): number {
    return this.#nodes.size
  }

  /** All nodes. */
  *[Symbol.iterator](): IterableIterator<N> {
    for (const id of this.#nodes.keys()) yield this.byId(id) as N
  }

  toJSON(): GraphJson<N, E> {
    const shown = Object.entries(this.#edges.toJSON()).filter(([id]) => this.#index.shows(id))
    return { nodes: this.#nodes.toJSON(), edges: Object.fromEntries(shown) } as unknown as GraphJson<N, E>
  }
}
