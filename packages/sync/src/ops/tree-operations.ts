/** Tree operations, and whole trees as JSON, where each node is `{ id, children, ...fields }`. */
import {
  type Container,
  type JsonValue,
  type LwwRegister,
  type NodePlace,
  normalizeJson,
  type Struct,
  type Tree,
} from '@joinery/core'
import { childOf, containerSpec, keepParent, pinPlaces } from '@joinery/core/internal'
import { unmoved } from '@joinery/core/internal/diff'
import {
  invalid,
  kindOf,
  type Operation,
  onlyMembers,
  operation,
  operationType,
  type StampContext,
  text,
} from './operation.ts'

type Fields = { readonly [name: string]: JsonValue }

/** Applies an operation to a container of any type. */
type Apply = (target: Container, op: Operation) => Operation

/** Applies a tree operation and returns it, including the id of a newly created node. */
export function applyTreeOperation(tree: Tree, op: Operation, stamp: StampContext, apply: Apply): Operation {
  const kind = kindOf(op)
  if (kind === 'create') {
    onlyMembers(op, 'id', 'parent', 'before', 'values')
    const id = optional(op, 'id')
    const node = tree.create(undefined, { ...placeIn(op), ...(id !== undefined && { id }) })
    setFields(node, fieldsIn(op.values ?? {}), stamp)
    return { ...op, id: node.id }
  }
  const id = text(op, 'id')
  if (kind === 'update') {
    onlyMembers(op, 'id', 'key', 'op')
    const field = nodeOf(tree, id).field(text(op, 'key'), containerSpec(operationType(op.of)))
    return { ...op, op: apply(field, operation(op, 'op')) }
  }
  if (kind === 'move') {
    onlyMembers(op, 'id', 'parent', 'before')
    tree.move(id, placeIn(op))
  } else if (kind === 'delete' || kind === 'restore') {
    onlyMembers(op, 'id')
    tree[kind](id)
  } else invalid(`unknown tree operation "${kind}"`)
  return op
}

function nodeOf(tree: Tree, id: string): Struct {
  return tree.byId(id) ?? invalid(`node ${JSON.stringify(id)} does not exist`)
}

function placeIn(op: Operation): NodePlace {
  const [parent, before] = [optional(op, 'parent'), optional(op, 'before')]
  return { ...(parent !== undefined && { parent }), ...(before !== undefined && { before }) }
}

/** Reads a string property that may be absent or null. */
function optional(op: Operation, name: string): string | undefined {
  return op[name] === undefined || op[name] === null ? undefined : text(op, name)
}

/** Writes each field as a last-writer-wins register. */
function setFields(node: Struct, fields: Fields, { node: replica }: StampContext): void {
  for (const [name, value] of Object.entries(fields)) {
    if (name === 'id' || name === 'children') invalid(`field name "${name}" is reserved`)
    const field = node.field(name, containerSpec<LwwRegister>('lww')) as LwwRegister
    field.set(value, { replica })
  }
}

interface WantedNode {
  readonly id: string | undefined
  readonly fields: Fields
  readonly children: JsonValue
}

function wantedNode(value: JsonValue): WantedNode {
  const { id, children = [], ...fields } = fieldsIn(value)
  if (id !== undefined && typeof id !== 'string') invalid('a node "id" must be a string')
  return { id, fields, children }
}

/**
 * Updates a tree to match a JSON value. Existing nodes are kept, and moved or written only where they differ.
 * @param write overwrites a field with a value.
 */
export function writeTree(
  tree: Tree,
  value: JsonValue,
  stamp: StampContext,
  write: (target: Container, value: JsonValue) => void,
): void {
  arrangeTree(tree, value, (node, fields) => writeFields(node, fields, stamp, write))
}

/** Creates, moves and deletes nodes to match a JSON value. Each node's fields are passed to `writeNode`. */
export function arrangeTree(tree: Tree, value: JsonValue, writeNode: (node: Struct, fields: Fields) => void): void {
  const wanted = new Set<string>()
  const writeBelow = (parent: string | undefined, list: JsonValue): void => {
    if (!Array.isArray(list)) invalid('the nodes of a tree must be an array')
    // Iterate backwards, so that each node is placed before a sibling that is already in its final position.
    let before: string | undefined
    const placed: [string, WantedNode][] = []
    const nodes = list.map(wantedNode)
    const staying = stayingBelow(tree, parent, nodes)
    for (const node of nodes.reverse()) {
      const place = { ...(parent !== undefined && { parent }), ...(before !== undefined && { before }) }
      const id = staying.has(node.id) ? (node.id as string) : putNode(tree, node.id, place)
      if (wanted.has(id)) invalid(`duplicate node id ${JSON.stringify(id)}`)
      wanted.add(id)
      writeNode(nodeOf(tree, id), node.fields)
      placed.push([id, node])
      before = id
    }
    for (const [id, { children }] of placed) writeBelow(id, children)
  }
  pinPlaces(tree)
  writeBelow(undefined, value)
  for (const node of [...tree]) {
    if (wanted.has(node.id)) continue
    keepParent(tree, node.id)
    tree.delete(node.id)
  }
}

/** Returns the largest set of children already in the target order. These stay put to preserve concurrent moves. */
function stayingBelow(tree: Tree, parent: string | undefined, nodes: readonly WantedNode[]): Set<string | undefined> {
  const origins = new Map(tree.children(parent).map(({ id }, from) => [id as string | undefined, { from }]))
  return new Set(unmoved(nodes.map(({ id }) => origins.get(id))).map((index) => nodes[index]?.id))
}

/** Creates or moves a node, and returns its id. */
function putNode(tree: Tree, id: string | undefined, place: NodePlace): string {
  if (id === undefined || !tree.has(id)) {
    return tree.create(undefined, { ...place, ...(id !== undefined && { id }) }).id
  }
  keepParent(tree, id)
  tree.move(id, place)
  return id
}

function writeFields(
  node: Struct,
  fields: Fields,
  stamp: StampContext,
  write: (target: Container, value: JsonValue) => void,
): void {
  for (const [name, value] of Object.entries(node.toJSON() as Fields)) {
    if (!Object.hasOwn(fields, name)) childOf(node, name)?.observedReset()
    else if (JSON.stringify(value) !== JSON.stringify(normalizeJson(fields[name]))) {
      write(childOf(node, name) as Container, fields[name] as JsonValue)
    }
  }
  const known = node.toJSON() as Fields
  setFields(node, Object.fromEntries(Object.entries(fields).filter(([name]) => !Object.hasOwn(known, name))), stamp)
}

export function fieldsIn(values: JsonValue): Fields {
  return typeof values === 'object' && values !== null && !Array.isArray(values)
    ? (values as Fields)
    : invalid('expected an object with the fields of a record or node')
}
