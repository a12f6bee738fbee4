import type { Feature } from './history.ts'

/** Combinations that cannot occur: a server neither edits nor inspects an encrypted document. */
export const incompatible: readonly (readonly Feature[])[] = [
  ['encryption', 'http'],
  ['encryption', 'guarded'],
]

/**
 * Combinations with known faults, which seeds avoid. Each is named after a history in the corpus that must still fail,
 * so whoever fixes the fault has to remove its line.
 */
export const exclusions: Readonly<Record<string, readonly Feature[]>> = {
  'undo-makes-a-copy': ['undo'],
  'half-a-record-in-a-map': ['map', 'removal'],
  'half-a-record-in-a-graph': ['graph', 'removal'],
  'whole-text-doubles': ['wholeValues'],
  'replaced-words-run-together': ['replacements'],
  'queued-request-misses-its-target': ['http'],
  'changed-seed-doubles': ['changedSeed', 'seed', 'turnover'],
}
