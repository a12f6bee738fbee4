/** A schema that keeps one kind of record in each type that can hold records. */
import {
  defineSchema,
  dwFlag,
  ewFlag,
  type Fields,
  graph,
  json,
  list,
  lww,
  mvRegister,
  orMap,
  pnCounter,
  richText,
  struct,
  text,
  tree,
} from '../../src/index.ts'

const card = struct({ title: lww<string>(), notes: text(), votes: pnCounter() })
export const fields = {
  list: list(card),
  map: orMap(card),
  tree: tree(card),
  graph: graph({ node: card }),
  data: json(),
  notes: text(),
  body: richText(),
  status: mvRegister<string>(),
  locked: ewFlag(),
  safe: dwFlag(),
}
export const schema = defineSchema(fields)
export type Root = Fields<typeof fields>

export const roof = { title: 'Roof', notes: 'Leaks.', votes: 7 }

export const holders = {
  list: {
    add: (r: Root) => r.list.create(roof),
    get: (r: Root) => r.list.get(0),
    remove: (r: Root) => r.list.delete(0),
  },
  map: {
    add: (r: Root) => r.map.set('r', roof),
    get: (r: Root) => r.map.get('r'),
    remove: (r: Root) => r.map.delete('r'),
  },
  tree: {
    add: (r: Root) => r.tree.create(roof, { id: 'r' }),
    get: (r: Root) => r.tree.get('r'),
    remove: (r: Root) => r.tree.delete('r'),
  },
  graph: {
    add: (r: Root) => r.graph.create(roof, { id: 'r' }),
    get: (r: Root) => r.graph.get('r'),
    remove: (r: Root) => r.graph.delete('r'),
  },
}
