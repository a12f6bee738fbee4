/** Who made a version, and when it was stored. */
import type { LogEntry } from '@joinery/sync'
import { authorOf } from '../../documents/attributes.ts'
import type { VersionAuthor } from './version-types.ts'

export function originOf(entry: LogEntry): { readonly author: VersionAuthor; readonly atMs: number } {
  const { author: who, node, time } = authorOf(entry)
  return { author: { ...(who !== undefined && { who }), node }, atMs: Date.parse(time) }
}
