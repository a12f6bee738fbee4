/** The same shapes in each kind of container, and each kind of migration of them. */
import {
  allTypes,
  defineMigration,
  defineSchema,
  type FieldSpecs,
  graph,
  type JsonValue,
  json,
  list,
  lww,
  type Migration,
  orMap,
  SchemaDoc,
  struct,
  text,
  tree,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

export const CONTAINERS = ['list', 'map', 'tree', 'graph', 'json'] as const
export type ContainerName = (typeof CONTAINERS)[number]
export type Shape = Readonly<Record<string, JsonValue>>

const oldFields = { name: lww<string>(), x: lww<number>(), label: lww<string>() }
const boardOf = <S extends FieldSpecs>(fields: S) => {
  const shape = struct(fields)
  return defineSchema({
    list: list(shape),
    map: orMap(shape),
    tree: tree(shape),
    graph: graph({ node: shape }),
    json: json(),
  })
}
const before = boardOf(oldFields)
type Root = SchemaDoc<typeof before.fields>['root']
export type Board = SchemaDoc<typeof before.fields>

interface Kind {
  readonly fields: FieldSpecs
  /** The fields that the migration writes. */
  convert(shape: Shape): Shape
}

export const KINDS: Readonly<Record<string, Kind>> = {
  'another type': { fields: { ...oldFields, label: text() }, convert: ({ label }) => ({ label: `${label}!` }) },
  'a split': {
    fields: { ...oldFields, head: lww(), tail: lww() },
    convert: ({ label }) => ({ head: `${label}`.slice(0, 1), tail: `${label}`.slice(1) }),
  },
  'another meaning': { fields: oldFields, convert: ({ x }) => ({ x: (x as number) * 100 }) },
}

export function openBoard(name: string, kind?: Kind, snapshot?: Uint8Array): Board {
  const schema = (kind === undefined ? before : boardOf(kind.fields)) as typeof before
  const options = { schema, actor: testActor(name), types: allTypes }
  if (snapshot === undefined) return new SchemaDoc({ ...options, incarnation: 'here' })
  return SchemaDoc.load<typeof before.fields>(snapshot, options)
}

const indexIn = (root: Root, name: string): number => [...root.list].findIndex((shape) => shape.name.value === name)

/** The shapes that show, by name. A fragment without a name is listed, too. */
export function shapesIn(root: Root, where: ContainerName): Record<string, Shape> {
  const isKeyed = where === 'map' || where === 'json'
  if (isKeyed) return root[where].toJSON() as Record<string, Shape>
  if (where === 'graph') return root.graph.toJSON().nodes as Record<string, Shape>
  return Object.fromEntries([...root[where]].map((shape) => [shape.name.value, shape.toJSON() as Shape]))
}

export function create(root: Root, where: ContainerName, shape: { name: string; x: number; label?: string }): void {
  if (where === 'list') root.list.create(shape)
  else if (where === 'map') root.map.set(shape.name, shape)
  else if (where === 'json') root.json.set([shape.name], shape)
  else root[where].create(shape, { id: shape.name })
}

export function remove(root: Root, where: ContainerName, name: string): void {
  if (where === 'list') root.list.delete(indexIn(root, name))
  else if (where === 'json') root.json.delete([name])
  else root[where].delete(name)
}

/** Moves a shape to the end, where there is an order. */
export function move(root: Root, where: ContainerName, name: string): void {
  if (where === 'list') root.list.move(indexIn(root, name), root.list.length - 1)
  if (where === 'tree') root.tree.move(name)
}

export function write(root: Root, where: ContainerName, name: string, values: Shape): void {
  for (const [field, value] of Object.entries(values)) {
    if (where === 'json') root.json.set([name, field], value)
    else {
      const shape = where === 'list' ? root.list.get(indexIn(root, name)) : root[where].get(name)
      ;(shape as unknown as Record<string, { set(value: JsonValue): void }>)[field]?.set(value)
    }
  }
}

export function migrationOf(kind: Kind, where: ContainerName): Migration {
  const to = boardOf(kind.fields) as typeof before
  return defineMigration({ name: 'm', from: before, to }, (root, old) => {
    for (const [name, shape] of Object.entries(shapesIn(old, where))) {
      write(root as Root, where, name, kind.convert(shape))
    }
  }) as Migration
}
