import type { Feature } from './history.ts'

/** Combinations for which the product does not promise what the oracle checks. */
const incompatible: readonly (readonly Feature[])[] = [
  // A server neither edits nor inspects an encrypted document.
  ['encryption', 'http'],
  ['encryption', 'guarded'],
  ['encryption', 'recreation'],
  // Only a document that exists can be shared with keys.
  ['encryption', 'jointCreation'],
]

/**
 * Combinations with known faults, which seeds avoid. Each is named after a history in the corpus that must still fail,
 * so a test reports an exclusion that is no longer needed.
 */
export const exclusions: Readonly<Record<string, readonly Feature[]>> = {
  'migration-misses-an-edit-after-a-restore': ['migrated', 'restore'],
  'migration-misses-an-edit-after-damage': ['migrated', 'damage'],
}

export function areCompatible(present: readonly Feature[]): boolean {
  const isPresent = (feature: Feature) => present.includes(feature)
  return ![...incompatible, ...Object.values(exclusions)].some((features) => features.every(isPresent))
}
