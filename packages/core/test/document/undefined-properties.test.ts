/** An optional property that is undefined is omitted, wherever a value is written. */
import { expect, test } from 'vitest'
import {
  Doc,
  defineSchema,
  type Fields,
  gSet,
  json,
  list,
  lww,
  mvRegister,
  orMap,
  orSet,
  struct,
} from '../../src/index.ts'
import { newActor } from '../../src/system.ts'

const schema = defineSchema({
  one: lww(),
  many: mvRegister(),
  set: orSet(),
  grown: gSet(),
  items: list(),
  map: orMap(),
  free: json(),
  records: list(struct({ one: lww(), map: orMap(), free: json() })),
})
const open = () => new Doc({ schema, actor: newActor('ann'), incarnation: 'test' })
const person = { name: 'Ann', avatar: undefined, pets: [{ name: 'Rex', age: undefined }] } as never
const stripped = JSON.parse(JSON.stringify(person)) as never

const writes: Record<string, (root: Fields<typeof schema.fields>, value: never) => unknown> = {
  'a register': ({ one }, value) => one.set(value),
  'a multi-value register': ({ many }, value) => many.set(value),
  'a set': ({ set }, value) => set.add(value),
  'a grow-only set': ({ grown }, value) => grown.add(value),
  'a list': ({ items }, value) => items.push(value),
  'a map': ({ map }, value) => map.set('key', value),
  'a JSON object': ({ free }, value) => free.set([], value),
  'a JSON array': ({ free }, value) => free.push(['all'], value),
  'a record': ({ records }, value) => records.create({ one: value, map: value, free: value }),
}

test.each(Object.entries(writes))('%s omits undefined properties', (_, write) => {
  const [doc, expected] = [open(), open()]
  for (let i = 0; i < 2; i += 1) {
    doc.change((root) => write(root, person))
    expected.change((root) => write(root, stripped))
  }
  expect(doc.toJSON()).toStrictEqual(expected.toJSON())
})

test('undefined removes a JSON property, and is no change if the property is absent', () => {
  const doc = open()
  doc.change(({ free }) => free.set(['all'], [{ name: 'Ann', avatar: 'ann.png' }]))
  doc.change(({ free }) => free.set(['all'], [person]))
  expect(doc.root.free.toJSON()).toStrictEqual({ all: [stripped] })
  expect(doc.change(({ free }) => free.set(['all'], [person]))).toBeUndefined()
})
