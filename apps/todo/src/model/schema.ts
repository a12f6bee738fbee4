/**
 * The schemas of the documents. Each list is a document that everyone with the link shares. Each device has a `home`
 * document with its lists. The details of an item are in maps, so that the HTTP API can write them as well.
 */
import { defineSchema, defineSeed, list, lww, orMap, orSet } from '@joinery/core'

/**
 * - `items`: the ids of the items in the list. Adding wins over concurrent removing, and every edit adds the item
 *   again. So an item
 *   stays complete if one user edits it while another removes it.
 * - `order`: the ids in their order, including those of removed items, so that a restored item returns to its position.
 * - `details`: for each id `title`, `done` (last write wins), `tags` (a set), `notes` (a text), `pictures` (a list of
 *   files), `parent` (the id of
 *   the item that this one is a sub-item of) and `removedWithParent`. They stay when an item is removed.
 * - `members`: the ids of the devices that joined; `people`: their names and colours.
 * - `comments`: what people say about the list.
 */
export const listSchema = defineSchema({
  name: lww<string>(),
  items: orSet<string>(),
  order: list<string>(),
  details: orMap(orMap()),
  members: orSet<string>(),
  people: orMap(),
  comments: list<Comment>(),
})

/** The list of a first visit. Two people who begin it at the same time, even offline, get one list with one name. */
export const FIRST_LIST = 'weekend-at-the-lake'
export const firstListSeed = defineSeed(listSchema, ({ name }) => name.set('Weekend at the lake'))

/** `lists`: for each id, the name of the list when it was last open. */
export const homeSchema = defineSchema({ lists: orMap() })

export type ListFields = (typeof listSchema)['fields']
export type HomeFields = (typeof homeSchema)['fields']

export type Person = {
  readonly name: string
  /** Index in the colour palette. */
  readonly colour: number
}

export type Comment = Person & { readonly text: string }
