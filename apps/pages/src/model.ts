/** What the application stores: a document for each page, which also has its title and its place in the tree. */
import type { DocOf } from '@joinery/client'
import { defineSchema, lww, orMap, richText, struct, text, tree } from '@joinery/core'

/**
 * A comment, or a reply below it. Text with the mark `comment/ID` is what it is about. People who may comment, but not edit, cannot mark text: their
 * comments have cursors at its `start` and `end` instead.
 */
const comment = struct({
  text: lww<string>(),
  author: lww<string>(),
  atMs: lww<number>(),
  start: lww<string>(),
  end: lww<string>(),
})

export const pageSchema = defineSchema({
  title: text(),
  /** The id of the page above; null at the top. */
  parent: lww<string | null>(),
  /** Where it stands among its siblings (`tree/order.ts`). Every page has one. */
  order: lww<string>(),
  deletedAtMs: lww<number | null>(),
  body: richText({ inline: ['picture'] }),
  comments: tree(comment),
  /** Names of people by their device, for the history. */
  writers: orMap(),
})

export type Page = DocOf<typeof pageSchema>

/** The ids of the documents of pages begin with it. */
export const PREFIX = 'page-'

export const documentOf = (page: string): string => PREFIX + page
export const pageOf = (document: string): string => document.slice(PREFIX.length)
