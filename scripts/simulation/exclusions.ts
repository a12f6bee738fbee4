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

interface Exclusion {
  readonly features: readonly Feature[]
  /** If set, seeds do pick the combination, and only these kinds of violation are ignored. */
  readonly tolerates?: readonly string[]
}

/**
 * Combinations with known faults, which seeds avoid. Each is named after a history in the corpus that must still fail,
 * so a test reports an exclusion that is no longer needed.
 */
export const exclusions: Readonly<Record<string, Exclusion>> = {
  'migration-misses-an-edit-after-a-restore': { features: ['migrated', 'restore'] },
  'migration-misses-an-edit-after-damage': { features: ['migrated', 'damage'] },
}

function applyingTo(present: readonly Feature[]): Exclusion[] {
  const isPresent = (feature: Feature) => present.includes(feature)
  const all: Exclusion[] = [...incompatible.map((features) => ({ features })), ...Object.values(exclusions)]
  return all.filter(({ features }) => features.every(isPresent))
}

export function areCompatible(features: readonly Feature[]): boolean {
  return applyingTo(features).every(({ tolerates }) => tolerates !== undefined)
}

export function toleratedWith(features: readonly Feature[]): string[] {
  return applyingTo(features).flatMap(({ tolerates }) => tolerates ?? [])
}
