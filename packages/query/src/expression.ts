/** The syntax tree of a query. */
import type { KeyRange } from './index-key.ts'

export type Expression =
  | { readonly type: 'and' | 'or'; readonly parts: readonly Expression[] }
  | { readonly type: 'not'; readonly part: Expression }
  /** Matches entries that contain all of these words, in the id or any field. */
  | { readonly type: 'words'; readonly words: readonly string[] }
  /** Matches entries that contain a word with this prefix. */
  | { readonly type: 'prefix'; readonly prefix: string }
  /** Matches entries that contain this phrase, ignoring case. Each of its words must occur as a whole word. */
  | { readonly type: 'phrase'; readonly words: readonly string[]; readonly text: string }
  /** Matches entries whose field has a value in one of these ranges. */
  | { readonly type: 'field'; readonly field: string; readonly ranges: readonly KeyRange[] }
  /** Matches entries whose id is in this range, comparing by UTF-16 code unit. */
  | { readonly type: 'id'; readonly range: KeyRange }
  | { readonly type: 'has'; readonly field: string }
