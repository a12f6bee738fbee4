/** A canvas whose shapes have fields of every kind, and random edits of it. */
import {
  defineSchema,
  json,
  list,
  lww,
  orMap,
  orSet,
  pnCounter,
  type SchemaDoc,
  struct,
  text,
  tree,
} from '@joinery/core'
import type { SeededRandom } from '@joinery/testing'

const shape = struct({
  x: lww<number>(),
  fill: lww<string>(),
  label: text(),
  votes: pnCounter(),
  tags: orSet<string>(),
  points: list<number>(),
  comments: list(struct({ id: lww<string>(), body: text(), likes: pnCounter() })),
  props: orMap(lww<number>()),
  parts: tree(struct({ name: text() })),
  style: struct({ width: lww<number>(), font: text() }),
  data: json(),
})

export const schema = defineSchema({ rows: list(shape), named: orMap(shape) })

export type Canvas = SchemaDoc<typeof schema.fields>
type Shape = ReturnType<Canvas['root']['rows']['create']>

export function fill(made: Shape): void {
  made.x.set(0)
  made.label.insert(0, 'abcdef')
  made.votes.increment(3)
  made.points.push(-1, -2, -3)
  made.style.width.set(1)
  made.style.font.insert(0, 'serif')
  made.data.set([], { rows: ['a', 'b', 'c'].map((id) => ({ id, size: 0 })), options: { a: 0, b: 0, c: 0 } })
  for (const id of ['a', 'b', 'c']) {
    made.tags.add(id)
    made.props.set(id, 0)
    made.comments.create({ id, body: 'ghijk', likes: 1 })
    made.parts.create({ name: 'lmnop' }, { id })
  }
}

interface Choice {
  /** Occurs nowhere else. */
  readonly number: number
  readonly letter: string
  readonly key: string
  /** Below 3. */
  readonly index: number
}

/** A request has only the new value of a text, as `set` has, and so replaces whole words. */
function splice(field: Shape['label'] | undefined, at: number, count: number, inserted = ''): void {
  field?.set([...`${field}`].toSpliced(at, count, inserted).join(''))
}

/** By field. An edit that changes the order of elements begins with `+`. */
const EDITS: Readonly<Record<string, (shape: Shape, choice: Choice) => unknown>> = {
  x: ({ x }, { number }) => x.set(number),
  fill: ({ fill }, { letter }) => fill.set(letter),
  '+label': ({ label }, { index, letter }) => splice(label, index * 2, 0, letter),
  '+label delete': ({ label }, { index }) => splice(label, index, 1),
  votes: ({ votes }, { number }) => votes.increment(number),
  'tags add': ({ tags }, { letter }) => tags.add(letter),
  'tags remove': ({ tags }, { key }) => tags.remove(key),
  '+points': ({ points }, { index, number }) => points.insert(index, number),
  'points delete': ({ points }, { index }) => points.delete(index, 1),
  '+comments': ({ comments }, { index, letter }) => comments.create({ id: letter, body: letter }, index),
  '+comments move': ({ comments }) => comments.move(0, 2),
  'comments delete': ({ comments }, { index }) => comments.delete(index, 1),
  'comments like': ({ comments }, { index, number }) => comments.get(index)?.likes.increment(number),
  props: ({ props }, { key, number }) => props.set(key, number),
  'props add': ({ props }, { letter, number }) => props.set(letter, number),
  'props remove': ({ props }, { key }) => props.remove(key),
  '+parts': ({ parts }, { key, letter }) => parts.create({ name: letter }, { id: letter, before: key }),
  '+parts move': ({ parts }) => parts.move('a', { parent: 'c' }),
  'parts delete': ({ parts }, { key }) => parts.delete(key),
  '+parts rename': ({ parts }, { key, index }) => splice(parts.byId(key)?.name, index, 1),
  'style width': ({ style }, { number }) => style.width.set(number),
  '+style font': ({ style }, { index, letter }) => splice(style.font, index, 0, letter),
  'data option': ({ data }, { key, number }) => data.set(['options', key], number),
  'data remove': ({ data }, { key }) => data.delete(['options', key]),
  'data size': ({ data }, { index, number }) => data.set(['rows', index, 'size'], number),
  '+data row': ({ data }, { index, letter }) => data.insert(['rows'], index, { id: letter }),
  'data delete': ({ data }, { index }) => data.delete(['rows', index]),
}

/** Edits about half of the fields once, and returns the names of those whose order has changed. */
export function editRandomly(target: Shape, random: SeededRandom, firstNumber: number): string[] {
  const fieldOf = (name: string) => name.replace(/^\+| .*/g, '')
  const byField = new Map(random.shuffle(Object.keys(EDITS)).map((name) => [fieldOf(name), name]))
  const names = random.some([...byField.values()], 2, 3)
  for (const [i, name] of names.entries()) {
    const [number, index] = [firstNumber + i, random.below(3)]
    EDITS[name]?.(target, { number, index, letter: String.fromCharCode(0x400 + number), key: 'abc'.charAt(index) })
  }
  return names.filter((name) => name.startsWith('+')).map(fieldOf)
}
