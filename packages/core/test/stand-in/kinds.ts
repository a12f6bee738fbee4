/** Random edits whose encodings stand-ins have to know: conversions of plain values, and replacements of words. */
import { insertTyped } from '../../src/containers/text.ts'
import { Json } from '../../src/document/json-values.ts'
import { type JsonValue, type OrMap, orMap, type Path, type Text, text } from '../../src/index.ts'
import { type Edit, type Kind, kind, pick, placesIn, thrice } from '../undo/kinds.ts'

/** Edits a map as JSON. Unlike a `json` field, the map can also be given whole values, as by a PUT. */
export const jsonIn = (map: OrMap): Json => new Json(map)

const values: readonly JsonValue[] = [
  'ab',
  [1, { a: 1, s: 'c' }, [2]],
  { a: 1, s: 'de', list: [3, [4]], map: { b: 2 } },
]

function putAll(map: OrMap): void {
  for (const [i, value] of values.entries()) map.setLww(`k${i}`, value)
}

const editInside: Edit<OrMap> = (map, e) => {
  if (map.size === 0) return putAll(map)
  const data = jsonIn(map)
  const [path, value] = pick(e, placesIn(data.toJSON()).slice(1)) as [Path, JsonValue]
  const choice = e.below(6)
  if (choice === 0) data.delete(path)
  else if (typeof value === 'string' && typeof path.at(-1) === 'string') {
    const at = e.below(value.length + 1)
    if (choice < 3 && at < value.length) data.text(path).delete(at, 1)
    else data.text(path).insert(at, e.token())
  } else if (Array.isArray(value)) {
    if (choice < 3 && value.length > 1) data.move(path, 0, e.below(value.length))
    else data.insert(path, e.below(value.length + 1), e.token())
  } else data.set(typeof value === 'object' ? [...path, `k${e.below(2)}`] : path, e.token())
}

export const converted: Kind = {
  ...kind<OrMap>('converted', orMap(), (map) => map.toJSON(), [
    (map, e) => map.setLww(`k${e.below(3)}`, pick(e, values) as JsonValue),
    ...thrice(editInside),
    ...thrice(editInside),
  ]),
  begin: (map) => putAll(map as OrMap),
}

/** There are few words, so that replacements are often equal. */
export const words: Kind = kind('words', text(), String, [
  ...thrice<Text>((at, e) => {
    const all = at.length === 0 ? ['one', 'two'] : `${at}`.split(' ')
    at.set(all.with(e.below(Math.min(2, all.length)), pick(e, ['red', 'tan']) as string).join(' '))
  }),
  (at, e) => insertTyped(at, e.below(at.length + 1), 's'),
  (at, e) => at.length > 0 && at.delete(e.below(at.length), 1),
  (at, e) => {
    const position = e.below(at.length + 1)
    if (position < at.length) at.delete(position, 1)
    insertTyped(at, position, 'x')
  },
])
