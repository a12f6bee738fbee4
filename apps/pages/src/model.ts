/** What the application stores: a document for each page, which also has its title and its place in the tree. */
import type { DocOf } from '@joinery/client'
import { defineSchema, lww, orMap, richText, text } from '@joinery/core'
import { commentThreads } from '@joinery/tiptap'

export const pageSchema = defineSchema({
  title: text(),
  /** The id of the page above; null at the top. */
  parent: lww<string | null>(),
  /** Where it stands among its siblings (`tree/order.ts`). Every page has one. */
  order: lww<string>(),
  deletedAtMs: lww<number | null>(),
  body: richText({ inline: ['picture', 'mention'] }),
  comments: commentThreads(),
  /** Names of people by their device, for the history. */
  writers: orMap(),
})

export type Page = DocOf<typeof pageSchema>

/** The ids of the documents of pages begin with it. */
export const PREFIX = 'page-'

/** Private pages are encrypted, and form a tree of their own. Each has the same id as its document. */
export const PRIVATE = 'private-'

/** The ids of both kinds begin with it. */
export const ALL_PAGES = 'p'

export const isPrivate = (id: string): boolean => id.startsWith(PRIVATE)
export const documentOf = (page: string): string => (isPrivate(page) ? page : PREFIX + page)
export const pageOf = (document: string): string => (isPrivate(document) ? document : document.slice(PREFIX.length))
