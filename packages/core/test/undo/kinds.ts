/**
 * Every type that undo supports, with random edits and a reading of all that it shows. The types nest in each other.
 */
import type { SeededRandom } from '@joinery/testing'
import {
  boundedCounter,
  dwFlag,
  ewFlag,
  type FieldSpecs,
  graph,
  type JsonValue,
  json,
  list,
  lww,
  mvRegister,
  type OrMap,
  orMap,
  orSet,
  type Path,
  pnCounter,
  type Rga,
  richText,
  type Spec,
  type StructSpec,
  struct,
  text,
  tree,
} from '../../src/index.ts'

export interface Editor extends SeededRandom {
  /** A character that was never written before, and tells who wrote it. */
  token(): string
}

export interface Kind {
  readonly name: string
  readonly spec: Spec
  /** Writes the content that a history begins with. */
  begin?(handle: unknown): void
  edit(handle: unknown, editor: Editor): void
  read(handle: unknown): unknown
}

export function kind<H>(name: string, spec: Spec<H>, read: (at: H) => unknown, edits: Edit<H>[]): Kind {
  return { name, spec, read, edit: (handle, e) => pick(e, edits)?.(handle as H, e) }
}

export type Edit<H> = (at: H, editor: Editor) => unknown

export const pick = <T>(random: SeededRandom, items: readonly T[]): T | undefined => items[random.below(items.length)]
const asJson = (at: { toJSON(): unknown }): unknown => at.toJSON()
const key = (e: Editor): string => `k${e.below(3)}`
const rarely =
  <H>(edit: Edit<H>): Edit<H> =>
  (at, e) =>
    e.below(4) === 0 && edit(at, e)
export const thrice = <H>(edit: Edit<H>): Edit<H>[] => [edit, edit, edit]
const ifAny =
  <H extends { readonly length: number }>(edit: (at: H, index: number, editor: Editor) => unknown): Edit<H> =>
  (at, e) =>
    at.length > 0 && edit(at, e.below(at.length), e)

function randomJson(e: Editor, depth = 0): JsonValue {
  const shape = e.below(depth > 1 ? 1 : 3)
  const items = Array.from({ length: shape === 0 ? 0 : e.below(3) }, () => randomJson(e, depth + 1))
  return shape === 0 ? e.token() : shape === 1 ? items : Object.fromEntries(items.map((item) => [key(e), item]))
}

export function placesIn(value: JsonValue, path: Path = []): (readonly [Path, JsonValue])[] {
  const members = typeof value === 'object' && value !== null ? Object.entries(value) : []
  const step = (name: string): string | number => (Array.isArray(value) ? Number(name) : name)
  return [[path, value], ...members.flatMap(([name, member]) => placesIn(member, [...path, step(name)]))]
}

const flag = (name: string, spec: typeof ewFlag | typeof dwFlag): Kind =>
  kind<{ value: boolean; set(value: boolean): void }>(name, spec(), (at) => at.value, [(at) => at.set(!at.value)])

export const leaves: readonly Kind[] = [
  kind('lww', lww(), (at) => [at.value, at.value === undefined], [(at, e) => at.set(e.token())]),
  kind('mvRegister', mvRegister(), asJson, [...thrice<{ set(value: string): void }>((at, e) => at.set(e.token()))]),
  flag('ewFlag', ewFlag),
  flag('dwFlag', dwFlag),
  kind('pnCounter', pnCounter(), asJson, [
    (at, e) => at.increment(1 + e.below(3)),
    (at, e) => at.decrement(1 + e.below(3)),
  ]),
  kind('orSet', orSet<string>(), (at) => at.toJSON().sort(), [
    (at, e) => at.add(e.token()),
    (at, e) => at.add(pick(e, at.toJSON()) ?? e.token()),
    (at, e) => at.remove(pick(e, at.toJSON()) ?? ''),
    rarely((at) => at.clear()),
  ]),
  kind('text', text(), asJson, [
    (at, e) => at.insert(e.below(at.length + 1), e.token()),
    (at, e) => at.insert(e.below(at.length + 1), e.token() + e.token()),
    ifAny((at, i, e) => at.delete(i, 1 + e.below(at.length - i))),
  ]),
  kind('richText', richText(), asJson, [
    (at, e) => at.insert(e.below(at.length + 1), e.token() + e.token()),
    (at, e) => at.insert(e.below(at.length + 1), `${e.token()}\n`),
    ifAny((at, i, e) => at.delete(i, 1 + e.below(at.length - i))),
    ifAny((at, i, e) => at.mark(i, i + 1 + e.below(at.length - i), 'bold', e.below(3) > 0 || null)),
    ifAny((at, i, e) => at.setBlocks(i, i, { type: e.below(2) === 0 ? 'heading' : 'paragraph' })),
    ifAny((at, i) => at.wrap(i, i, { type: 'blockquote' })),
  ]),
  kind('values', list<string>(), asJson, [
    (at, e) => at.insert(e.below(at.length + 1), e.token()),
    (at, e) => at.push(e.token(), e.token()),
    ifAny((at, i, e) => at.delete(i, 1 + e.below(Math.min(2, at.length - i)))),
    ifAny((at, i, e) => at.move(i, e.below(at.length))),
    ifAny((at, i, e) => at.splice(i, 1, e.token())),
  ]),
  kind('reordered', orMap(list<string>()), asJson, [
    (at, e) => at.open('k').push(e.token(), e.token()),
    rarely((at) => at.remove('k')),
    ...thrice<OrMap<Rga<string, string>>>((at, e) =>
      ifAny<Rga<string, string>>((items, i) => items.move(i, e.below(items.length)))(at.open('k'), e),
    ),
    (at, e) => at.set('k', e.shuffle(at.get('k')?.toJSON() ?? [])),
  ]),
  kind('mixedMap', orMap(), (at) => [at.toJSON(), at.keys().sort().map(at.conflicts, at)], [
    (at, e) => at.setLww(key(e), e.token()),
    (at, e) => at.open(key(e), text()).append(e.token()),
    (at, e) => at.open(key(e), mvRegister()).set(e.token()),
    (at, e) => at.set(key(e), e.token()),
    (at, e) => at.remove(key(e)),
  ]),
  kind('json', json(), asJson, [
    (at, e) => {
      const [path, value] = pick(e, placesIn(at.toJSON())) as [Path, JsonValue]
      const choice = e.below(6)
      if (Array.isArray(value) && choice < 2) at.insert(path, e.below(value.length + 1), randomJson(e))
      else if (Array.isArray(value) && choice < 4 && value.length > 1) at.move(path, 0, e.below(value.length))
      else if (path.length === 0) at.set([key(e)], randomJson(e))
      else if (choice === 4) at.delete(path)
      else if (Array.isArray(value) && e.below(2) === 0) at.set(path, value.toReversed())
      else at.set(path, randomJson(e))
    },
  ]),
]

/** It cannot stand below a removable key, and its rights stay with an actor. */
export const bounded: Kind = kind('boundedCounter', boundedCounter(), asJson, [
  (at, e) => at.increment(1 + e.below(3)),
  (at) => at.rights() > 0 && at.decrement(),
])

type Fields = Readonly<Record<string, unknown>> & { readonly id: string }

/** A record with a title and a field of another type. */
function recordOf(inner: Kind): Kind & { readonly spec: StructSpec<FieldSpecs> } {
  const title = leaves[0] as Kind
  const spec = struct<FieldSpecs>({ title: title.spec, inner: inner.spec })
  const edits = [(at: Fields, e: Editor) => title.edit(at.title, e)]
  const read = (at: Fields): unknown => [title.read(at.title), inner.read(at.inner)]
  return { ...kind(inner.name, spec, read, [...edits, ...thrice<Fields>((at, e) => inner.edit(at.inner, e))]), spec }
}

const listOf = (inner: Kind): Kind =>
  kind(`list(${inner.name})`, list(inner.spec), (at) => Array.from(at, inner.read), [
    (at, e) => inner.edit(at.length < 3 ? at.create(e.below(at.length + 1)) : at.get(0), e),
    ifAny((at, i) => at.delete(i)),
    ifAny((at, i, e) => at.move(i, e.below(at.length))),
    ...thrice<ReturnType<ReturnType<typeof list<unknown>>['handle']>>(ifAny((at, i, e) => inner.edit(at.get(i), e))),
  ])

const mapOf = (inner: Kind): Kind =>
  kind(
    `map(${inner.name})`,
    orMap(inner.spec),
    (at) =>
      at
        .keys()
        .sort()
        .map((name) => [name, inner.read(at.open(name))]),
    [
      (at, e) => at.remove(key(e)),
      (at, e) => inner.edit(at.open(key(e)), e),
      (at, e) => inner.edit(at.open(pick(e, at.keys().sort()) ?? key(e)), e),
      (at, e) => inner.edit(at.open('k0'), e),
    ],
  )

function treeOf(inner: Kind): Kind {
  const record = recordOf(inner)
  const spec = tree(record.spec)
  type Nodes = ReturnType<typeof spec.handle>
  const ids = (nodes: Iterable<Fields>): string[] => Array.from(nodes, ({ id }) => id)
  const place = (at: Nodes, e: Editor) => {
    const parent = pick(e, [undefined, ...ids(at)])
    return { parent, before: pick(e, [undefined, ...ids(at.children(parent))]) }
  }
  const ifNode =
    (edit: (at: Nodes, id: string, editor: Editor) => unknown): Edit<Nodes> =>
    (at, e) =>
      at.size > 0 && edit(at, pick(e, ids(at)) as string, e)
  const move = ifNode((at, id, e) => {
    const to = place(at, e)
    if (to.parent === undefined || !ids(at.pathTo(to.parent)).includes(id)) at.move(id, to)
  })
  const read = (at: Nodes, id?: string): unknown =>
    at.children(id).map((node) => [node.id, record.read(node), read(at, node.id)])
  const deleted = (at: Nodes, e: Editor): string | undefined => pick(e, ids(at.deleted()).sort())
  return kind(`tree(${inner.name})`, spec, (at) => read(at), [
    (at, e) => at.create({ title: e.token() }, { id: e.token(), ...place(at, e) }),
    (at, e) => at.create(undefined, { id: e.token(), ...place(at, e) }),
    (at, e) => at.create({ title: e.token() }, { id: deleted(at, e) ?? e.token(), ...place(at, e) }),
    move,
    move,
    ifNode((at, id) => at.delete(id)),
    (at, e) => at.restore(deleted(at, e) ?? ''),
    rarely((at, e) => (e.below(2) === 0 ? at.clear() : at.observedReset())),
    ...thrice(ifNode((at, id, e) => record.edit(at.byId(id), e))),
  ])
}

function graphOf(inner: Kind): Kind {
  const record = recordOf(inner)
  const spec = graph({ node: record.spec, edge: record.spec })
  type Nodes = ReturnType<typeof spec.handle>
  const nodes = (at: Nodes): string[] => Array.from(at, ({ id }) => id).sort()
  const edges = (at: Nodes) => at.edges().sort((a, b) => (a.id < b.id ? -1 : 1))
  const ifNode =
    (edit: (at: Nodes, id: string, editor: Editor) => unknown): Edit<Nodes> =>
    (at, e) =>
      at.size > 0 && edit(at, pick(e, nodes(at)) as string, e)
  const read = (at: Nodes): unknown => [
    nodes(at).map((id) => [id, record.read(at.byId(id))]),
    edges(at).map(({ id, value }) => [id, record.read(value)]),
  ]
  const connect = ifNode((at, id, e) => at.connect(id, pick(e, nodes(at)) as string, { title: e.token() }))
  return kind(`graph(${inner.name})`, spec, read, [
    (at, e) => at.create({ title: e.token() }, { id: e.token() }),
    (at, e) => at.create(undefined, { id: e.token() }),
    connect,
    connect,
    ifNode((at, id) => at.delete(id)),
    (at, e) => at.disconnect(pick(e, edges(at))?.id ?? ''),
    (at, e) => at.edges().length > 0 && record.edit(pick(e, edges(at))?.value, e),
    ...thrice(ifNode((at, id, e) => record.edit(at.byId(id), e))),
  ])
}

/** The types that hold others. */
export const holders: readonly ((inner: Kind) => Kind)[] = [
  listOf,
  (inner) => listOf(recordOf(inner)),
  mapOf,
  (inner) => mapOf(recordOf(inner)),
  treeOf,
  graphOf,
]
