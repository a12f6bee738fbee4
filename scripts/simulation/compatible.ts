import type { Feature } from './history.ts'

/** Combinations for which the product does not promise what the oracle checks. */
const incompatible: readonly (readonly Feature[])[] = [
  // A server neither edits nor inspects an encrypted document.
  ['encryption', 'http'],
  ['encryption', 'guarded'],
  ['encryption', 'recreation'],
]

export function areCompatible(present: readonly Feature[]): boolean {
  const isPresent = (feature: Feature) => present.includes(feature)
  return !incompatible.some((features) => features.every(isPresent))
}
