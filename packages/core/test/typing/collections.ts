/**
 * The methods of arrays, maps and sets, as TypeScript sees them. Compiled by `json-of.processes.test.ts`, never run.
 */
import {
  type Actor,
  Doc,
  defineSchema,
  list,
  lww,
  type OrMap,
  orMap,
  orSet,
  pnCounter,
  type Rga,
  struct,
  text,
} from '@joinery/core'

declare const actor: Actor

const card = struct({ title: lww<string>(), steps: list(struct({ name: lww<string>() })), tags: list<string>() })
const schema = defineSchema({
  cards: list(card),
  words: list<string>(),
  notes: list(text()),
  rooms: orMap(card),
  sizes: orMap(lww<number>()),
  votes: orMap(pnCounter()),
  anything: orMap(),
  labels: orSet<string>(),
})
const doc = new Doc({ schema, actor, incarnation: '' })
const { cards, words, notes, rooms, sizes, votes, anything, labels } = doc.root

export const titles: (string | undefined)[] = cards.map(({ title }) => title.value)
export const found: string | undefined = cards.find(({ title }) => title.value === 'a')?.id
export const letters: number = words.reduce((sum, word) => sum + word.length, 0)
export const line: string = words.join(', ')
export const removed: { title?: string }[] = cards.splice(0, 1, { title: 'b' })

const [first] = cards.toJSON({ ids: true })
export const ids: (string | undefined)[] = [first?.id, first?.title, first?.steps?.[0]?.id, first?.tags?.[0]]
export const plain: { id: string; value: string }[] = [...words.toJSON({ ids: true }), ...notes.toJSON({ ids: true })]

export const size: number | undefined = sizes.set('a', 1).get('a')
export const pairs: [string, number][] = [...sizes]
export const room: string | undefined = rooms.set('a', { title: 'b' }).get('a')?.title.value
export const vote: number | undefined = votes.set('a', 3).get('a')?.value
export const any: unknown = anything.set('a', [1]).get('a')
export const was: boolean = labels.delete('a')

// Code that takes any map or list still takes these.
export const maps: OrMap[] = [rooms, sizes, votes, anything]
export const lists: Rga[] = [words]

export const id: string = doc.change((root) => root.cards.create({}).id, { result: true })
export const bytes: Uint8Array | undefined = doc.change((root) => root.cards.create({}).id, { message: 'a' })

// @ts-expect-error: ids are only there on request.
cards.toJSON()[0]?.id
// @ts-expect-error: sizes are numbers.
sizes.set('a', 'b')
// @ts-expect-error: not in the schema.
rooms.set('a', { titel: 'b' })
// @ts-expect-error: the key may be absent.
rooms.get('a').title
// @ts-expect-error: words are texts.
words.splice(0, 0, 5)
