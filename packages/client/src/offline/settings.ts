/** Validates the options of `keepOffline`. */
import { refuse } from '@joinery/http-client/common'
import { defaultOfflineLimits, type OfflineLimits } from './limits.ts'
import type { OfflineCollection, OfflineOptions } from './types.ts'

const TIMER_MS_MAX = 2 ** 31 - 1

export interface Settings extends OfflineOptions {
  readonly pinned: readonly string[]
  readonly limits: OfflineLimits
}

/** Throws `CLIENT_ARGUMENT`. */
export function settingsOf(options: OfflineOptions): Settings {
  const { collections, bytesMax, pinned = [] } = options ?? {}
  if (!Array.isArray(collections) || !collections.every((each) => typeof each?.prefix === 'string' && each.schema)) {
    refuse('CLIENT_ARGUMENT', '`collections` must be an array of { prefix, schema }')
  }
  if (typeof bytesMax !== 'number' || !(bytesMax >= 0)) {
    refuse('CLIENT_ARGUMENT', `\`bytesMax\` must be a number of at least 0, got ${bytesMax}`)
  }
  if (!Array.isArray(pinned)) refuse('CLIENT_ARGUMENT', '`pinned` must be an array of document ids')
  const limits = { ...defaultOfflineLimits, ...options.limits }
  for (const [name, value] of Object.entries(limits)) {
    if (value >= 1 && value <= TIMER_MS_MAX) continue
    refuse('CLIENT_ARGUMENT', `\`${name}\` must be from 1 to ${TIMER_MS_MAX}, got ${value}`)
  }
  const longestFirst = collections.toSorted((a, b) => b.prefix.length - a.prefix.length)
  const settings = { ...options, collections: longestFirst, pinned, limits }
  for (const id of pinned) requireCollection(settings, id)
  return settings
}

export function collectionOf({ collections }: Settings, id: string): OfflineCollection | undefined {
  return collections.find(({ prefix }) => id.startsWith(prefix))
}

/** Throws `CLIENT_ARGUMENT`. */
export function requireCollection(settings: Settings, id: string): OfflineCollection {
  if (typeof id !== 'string' || id === '') refuse('CLIENT_ARGUMENT', 'expected a document id')
  return collectionOf(settings, id) ?? refuse('CLIENT_ARGUMENT', `"${id}" is in none of the \`collections\``)
}
