/**
 * Parses text that is typed or pasted to add items: each line is an item, indented lines are sub-items, and words that
 * start with # are tags.
 */

import type { Item } from './items.ts'
import { LEVELS_MAX } from './nesting.ts'
import { truncate } from './truncate.ts'

export type NewItem = Pick<Item, 'title' | 'tags' | 'level'>

const TAG = /(?:^|\s)#([\p{L}\p{N}][\p{L}\p{N}_-]*)/gu
const TITLE_LENGTH_MAX = 500

export function parseItems(typed: string): NewItem[] {
  /** The indentation of the last item and of those above it. */
  const path: number[] = []
  return typed.split(/\r?\n/).flatMap((line) => {
    const item = parseItem(line)
    if (item.title === '') return []
    const indentation = (/^\s*/.exec(line)?.[0] ?? '').replaceAll('\t', '    ').length
    path.splice(0, path.length, ...path.filter((above) => above < indentation), indentation)
    return [{ ...item, level: Math.min(path.length, LEVELS_MAX) - 1 }]
  })
}

function parseItem(line: string): Omit<NewItem, 'level'> {
  const tags = [...new Set([...line.matchAll(TAG)].map(([, tag = '']) => tag.toLowerCase()))]
  // Removes the bullets of a pasted list.
  const title = line
    .replace(TAG, ' ')
    .replace(/^\s*(?:(?:[-*•–]|\[[ x]?\])\s+)+/i, '')
    .replace(/\s+/g, ' ')
    .trim()
  return { title: truncate(title, TITLE_LENGTH_MAX), tags }
}

/** Turns typed text into a tag; undefined if it contains none. */
export function parseTag(typed: string): string | undefined {
  const tag = typed.trim().replace(/^#+/, '').toLowerCase().replace(/\s+/g, '-')
  return tag === '' ? undefined : truncate(tag, 40)
}
