/**
 * Golden values for what only shows where there is more than one of something: columns of a map's plain values, and
 * moves in a document.
 */
import { allTypes, Doc, type JsonValue, OrMap } from '../../src/index.ts'
import { INCARNATION, schema } from '../fuzz/documents.ts'
import { type Golden, goldenActor, toHex } from './build.ts'

/** Further from the others than a step reaches. */
const FAR_MICROS = 4_000_000_000_000_000
const NEAR_MICROS = 1_704_067_200_000_000

type Write = (map: OrMap) => void

const writes: readonly (readonly [name: string, write: Write])[] = [
  [
    'several plain writes, one of them over another',
    (map) => {
      for (const [key, value] of [
        ['title', 'Plan'],
        ['size', 3],
        ['owner', 'ann'],
        ['title', 'Plans'],
      ] as const) {
        map.setLww(key, value)
      }
    },
  ],
  [
    'removed plain keys',
    (map) => {
      map.remove('size')
      map.remove('owner')
      map.setLww('owner', 'bob')
    },
  ],
  [
    'replicas of their own, and those of the actor',
    (map) => {
      for (const [i, replica] of [undefined, 'web-1', 'web-1', undefined, 'web-2'].entries()) {
        map.setLww(`r${i}`, i, { timeMicros: NEAR_MICROS + 1_000 + i, ...(replica !== undefined && { replica }) })
      }
    },
  ],
  [
    'repeated times, one further back, and one that is written out',
    (map) => {
      const times = [NEAR_MICROS + 5_000, NEAR_MICROS + 5_000, NEAR_MICROS + 5_000, NEAR_MICROS + 4_000, FAR_MICROS]
      for (const [i, timeMicros] of times.entries()) map.setLww(`t${i}`, 'x', { timeMicros })
    },
  ],
  [
    'stretches of null, booleans, integers, other numbers, texts and arrays',
    (map) => {
      const values: JsonValue[] = [null, null, null, true, true, false, 1, -2, 0.5, 'a', 'bc', 'de', [1], [2]]
      for (const [i, value] of values.entries()) map.setLww(`v${String(i).padStart(2, '0')}`, value)
    },
  ],
]

/** Each delta follows the ones before it, and has the state that it leads to. */
export function buildColumns(): Golden[] {
  const map = new OrMap(goldenActor('alice'), undefined, allTypes)
  return writes.flatMap(([name, write]) => {
    write(map)
    const value = map.toJSON()
    return [
      { name, hex: toHex(map.takeDelta()), value },
      { name: `${name}: state`, hex: toHex(map.encode()), value },
    ]
  })
}

/** Changes of a document in which elements of a list are moved, and its snapshot. */
export function buildMoves(): Golden[] {
  const [alice, bob] = ['alice', 'bob'].map(
    (name) => new Doc({ schema, actor: goldenActor(name), incarnation: INCARNATION }),
  ) as [Doc<typeof schema.fields>, Doc<typeof schema.fields>]
  const built: Golden[] = []
  const take = (name: string, bytes: Uint8Array): void => {
    for (const doc of [alice, bob]) doc.apply(bytes)
    built.push({ name, hex: toHex(bytes), value: alice.toJSON() })
  }
  take('three elements', alice.change((root) => root.plain.push('a', 'b', 'c')) as Uint8Array)
  take('the first moved to the end', alice.change((root) => root.plain.move(0, 2)) as Uint8Array)
  const byBob = bob.change((root) => root.plain.move(0, 1)) as Uint8Array
  take('another moved at the same time', alice.change((root) => root.plain.move(1, 0)) as Uint8Array)
  take('and by somebody else', byBob)
  take('a moved element deleted', bob.change((root) => root.plain.delete(0)) as Uint8Array)
  return [...built, { name: 'snapshot', hex: toHex(alice.snapshot()), value: alice.toJSON() }]
}
