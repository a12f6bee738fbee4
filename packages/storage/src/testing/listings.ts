import type { Page, PageOptions } from '@joinery/sync'
import { pages } from '@joinery/sync/internal'
import { assert } from './assert.ts'
import { bytesOf } from './case.ts'
/** Collects all items of a listing, checking that every page but the last is full. */
export async function allOf<T>(list: (options: PageOptions) => Promise<Page<T>>, limit: number): Promise<T[]> {
  const items: T[] = []
  for await (const page of pages({ limit }, list)) {
    items.push(...page.items)
    assert(page.cursor === undefined || page.items.length === limit, 'every page but the last must be full')
    assert(items.length <= 10_000, 'the listing did not end after 10,000 items')
  }
  return items
}

export function hex(text: string): string {
  return bytesOf(text).toHex()
}

export function byBytes(names: readonly string[]): string[] {
  return [...names].sort((a, b) => (hex(a) < hex(b) ? -1 : 1))
}
