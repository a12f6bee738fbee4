/** One value of every type that applications can hold, and the members that it offers. */
import * as core from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { readSource } from '../source-tables.ts'

export interface Subject {
  /** Its heading in `docs/reference/types.md`. */
  readonly section: string
  readonly name: string
  readonly spec: core.Spec
  /** Writes some content. Where there are keys, ids or elements, one of them is `a`. */
  fill(handle: unknown): void
  /** The same type outside a document, where there is such a thing. */
  readonly alone?: (actor: core.Actor) => core.Container
}

function subject<H>(
  section: string,
  name: string,
  spec: core.Spec<H>,
  fill: (handle: H) => void,
  alone?: (actor: core.Actor) => core.Container,
): Subject {
  return { section, name, spec, fill, ...(alone && { alone }) }
}

const record = core.struct({ title: core.lww<string>() })
const count = (counter: { increment(by: number): void }): void => counter.increment(5)
const add = (set: { add(elem: string): void }): void => ['a', 'b'].forEach((elem) => void set.add(elem))
const enable = (flag: { enable(): void }): void => flag.enable()
const write = (register: { set(value: core.JsonValue): void }): void => register.set({ a: [1] })

export const subjects: readonly Subject[] = [
  subject(
    'Lists',
    'list',
    core.list(),
    (list) => list.push('a', { b: [1] }, 'c'),
    (at) => new core.Rga(at),
  ),
  subject('Lists', 'list of records', core.list(record), (list) => list.push({ title: 'a' }, { title: 'b' })),
  subject(
    'Maps',
    'map',
    core.orMap(),
    (map) => map.set('a', [1]).set('b', 2),
    (at) => new core.OrMap(at),
  ),
  subject('Maps', 'map of records', core.orMap(record), (map) => map.set('a', { title: 'a' }).set('b', {})),
  subject(
    'Texts',
    'text',
    core.text(),
    (text) => text.insert(0, 'abc'),
    (at) => new core.Text(at),
  ),
  subject('Sets', 'orSet', core.orSet<string>(), add, (at) => new core.OrSet(at)),
  subject('Sets', 'gSet', core.gSet<string>(), add, (at) => new core.GSet(at)),
  subject('Sets', 'twoPhaseSet', core.twoPhaseSet<string>(), add, (at) => new core.TwoPhaseSet(at)),
  subject('Counters', 'gCounter', core.gCounter(), count, (at) => new core.GCounter(at)),
  subject('Counters', 'pnCounter', core.pnCounter(), count, (at) => new core.PnCounter(at)),
  subject('Counters', 'boundedCounter', core.boundedCounter(), count, (at) => new core.BoundedCounter(at)),
  subject('Registers and flags', 'lww', core.lww(), write, (at) => new core.LwwRegister(at)),
  subject('Registers and flags', 'mvRegister', core.mvRegister(), write, (at) => new core.MvRegister(at)),
  subject('Registers and flags', 'ewFlag', core.ewFlag(), enable, (at) => new core.EnableWinsFlag(at)),
  subject('Registers and flags', 'dwFlag', core.dwFlag(), enable, (at) => new core.DisableWinsFlag(at)),
  subject('Records', 'struct', core.struct({}), () => {}),
  subject('Records', 'struct without a schema', core.specOf('struct'), (struct) => {
    write((struct as core.Struct).field('a', core.lww()) as core.LwwRegister)
  }),
  subject(
    'Trees',
    'tree',
    core.tree(record),
    (tree) => {
      for (const id of ['a', 'b', 'c']) tree.create(undefined, { id })
      tree.create(undefined, { id: 'd', parent: 'a' })
      tree.delete('c')
    },
    (at) => new core.Tree(at),
  ),
  subject('Graphs', 'graph', core.graph({ node: record }, { simple: true }), (graph) => {
    for (const id of ['a', 'b']) graph.create({ title: id }, { id })
    graph.connect('b', 'a')
  }),
  subject('JSON', 'json', core.json(), (json) => json.set([], { a: [1, { c: 2 }], b: 'text' })),
  subject('Rich text', 'richText', core.richText(), (rich) => {
    rich.insert(0, 'abc\ndef')
    rich.mark(0, 2, 'bold')
    rich.wrap(4, 5, { type: 'blockquote' })
  }),
]

/** A document with one field, `value`. */
export function documentOf<H>(spec: core.Spec<H>, name: string): core.Doc<{ value: core.Spec<H> }, core.JsonValue> {
  return new core.Doc({ schema: core.defineSchema({ value: spec }), incarnation: 'first', actor: testActor(name) })
}

/** By heading of the reference, the names in the first column of its table. */
export const listed = new Map(
  readSource('docs/reference/types.md')
    .split(/^## /m)
    .map((section) => {
      const cells = section.match(/^\| `[^|]*/gm)?.join('') ?? ''
      return [
        section.slice(0, section.indexOf('\n')),
        Array.from(cells.matchAll(/(?:\||,) `(\w+)/g), ([, name]) => name),
      ]
    }),
)

/** Members of the engine that have ordinary names. They only read. */
const KEPT = new Set(
  'children inserted isBottom isPresent items observer parts plain presence slots state units values view'.split(' '),
)

/**
 * The names that an object has, itself or by inheritance, except those of all objects and the kept names of the engine.
 * @param section its heading in the reference. A name that is listed there is public, even if other types keep it.
 */
export function membersOf(object: object, section: string): string[] {
  const names = new Set<string>()
  for (let at = object; at !== Object.prototype; at = Object.getPrototypeOf(at)) {
    for (const name of Object.getOwnPropertyNames(at)) names.add(name)
  }
  names.delete('constructor')
  return [...names].filter((name) => !KEPT.has(name) || listed.get(section)?.includes(name)).sort()
}
