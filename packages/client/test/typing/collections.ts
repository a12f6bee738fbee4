/**
 * Lists of documents have the types of their schema, and mistakes do not compile. Compiled by
 * `typing.processes.test.ts`, never run.
 */
import { type Client, collection, type ListItem } from '@joinery/client'
import { useCollection } from '@joinery/client/react/collection'
import { defineSchema, ewFlag, list, lww, orSet, pnCounter, text } from '@joinery/core'
import { same } from './schema-types.ts'

const schema = defineSchema({
  title: text(),
  status: lww<'open' | 'done'>(),
  due: lww<string | null>(),
  votes: pnCounter(),
  pinned: ewFlag(),
  tags: orSet<string>(),
  steps: list<string>(),
  place: lww<{ x: number }>(),
})
declare const client: Client

const cards = collection(client, 'card/', { schema, fields: ['title', 'status', 'due', 'votes', 'pinned'] })
const found = cards.find({ where: { status: ['open', 'done'], due: { before: '2027' } }, sort: '-due', limit: 50 })
const [item] = found.items
same<NonNullable<typeof item>['id'], string>()
same<
  NonNullable<typeof item>['fields'],
  Readonly<{ title?: string; status?: 'open' | 'done'; due?: string; votes?: number; pinned?: boolean }>
>()
cards.open('7').change(({ status }) => status.set('done'))
cards.find({ where: [{ pinned: true }, 'bank'] })

export const useOpen = (): readonly ListItem<typeof schema.fields, 'title'>[] =>
  useCollection('card/', { schema, fields: ['title', 'status'], where: { status: 'open' }, sort: 'title' }).items

const tagged = collection(client, 'card/', { schema, fields: ['tags', 'steps'] }).find({ where: { tags: 'bug' } })
export const tags: readonly string[] | undefined = tagged.items[0]?.fields.tags
// @ts-expect-error: an object has no plain value.
collection(client, 'card/', { schema, fields: ['place'] })
// @ts-expect-error: not in the schema.
collection(client, 'card/', { schema, fields: ['subtitle'] })
// @ts-expect-error: no such status.
cards.find({ where: { status: 'opne' } })
// @ts-expect-error: not among the fields of the collection.
cards.find({ where: { tags: 'home' } })
// @ts-expect-error: not among them either.
cards.find({ sort: 'place' })
