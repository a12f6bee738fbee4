/** Repeats the private edits that a device has made on its own seed, if the document turns out to have another. */
import { type ActorId, CoreError, type FieldSpecs, isSeedActor, readChangeRecord, type Seed } from '@joinery/core'
import { atLevel, type BareDoc, levelOf, reseederOf, schemaLevel } from '@joinery/core/internal'
import { localChange } from '../../local/pending-changes.ts'
import type { StashedEdit } from '../../local/records.ts'
import type { Opened } from '../content/inspect.ts'
import type { Part } from '../content/parts.ts'
import { replay } from '../content/replay.ts'
import { digest } from '../crypto/symmetric.ts'
import { type DocSettings, loadDoc } from './plaintext.ts'

interface Seeded {
  readonly seed: Seed | undefined
  /** The incarnation of the carrier. */
  readonly incarnation: string
  /** The envelopes of the device's seed, and of the edits that were made on it. */
  readonly edits: readonly Opened[]
  readonly stored: readonly Opened[]
}

interface Repeated {
  /** Replaces the envelopes of the edits. */
  readonly part: Part
  readonly unconverted: readonly StashedEdit[]
}

/** Why the edits have to stay on the device, apart from the stored content. */
export interface Unmerged<S extends FieldSpecs> {
  readonly code: 'outdated' | 'malformed'
  readonly message: string
  /** The stored document, if it has other migrations than the edits. */
  readonly stored?: BareDoc<S>
}

export const hasSeed = ({ part }: Opened): boolean =>
  part.kind === 'changes' && part.records.some(({ header }) => isSeedActor(header.actor))

/** Returns undefined if the edits can be sent as they are. */
export function onStoredSeed<S extends FieldSpecs>(
  options: DocSettings<S>,
  seeded: Seeded,
): Repeated | Unmerged<S> | undefined {
  try {
    return repeat(options, seeded)
  } catch (error) {
    if (!(error instanceof CoreError)) throw error
    return { code: 'malformed', message: error.message }
  }
}

function repeat<S extends FieldSpecs>(
  options: DocSettings<S>,
  { seed, incarnation, edits, stored }: Seeded,
): Repeated | Unmerged<S> | undefined {
  const { context, schema, schemaless } = options
  const reseed = reseederOf(seed)
  if (!(reseed || schemaless) || stored.length === 0) return undefined
  const [history, base] = [edits, stored].map((envelopes) =>
    replay(envelopes.map(({ part }) => part)).steps.map(({ bytes }) => bytes),
  ) as [Uint8Array[], Uint8Array[]]
  // An edit that depends on stored content was made after the two had merged.
  const count = edits.reduce((sum, { part }) => sum + (part.kind === 'changes' ? part.records.length : Infinity), 0)
  const changes = history.length < count ? [] : history.map((bytes, order) => localChange(bytes, order, 'made'))
  const [first, ...actors] = changes.map(({ actor }) => actor)
  if (!first || !isSeedActor(first)) return undefined
  function load(parts: readonly Uint8Array[], actor?: ActorId): BareDoc<S> {
    const steps = parts.map((bytes) => ({ bytes }))
    return Object.assign(loadDoc(options, steps, actor), { carrierIncarnation: incarnation })
  }
  const there = load(base)
  schemaless?.beforeMerge(there, changes)
  if (!reseed || there.known(first) > 0) return undefined
  // Tabs that have read the same content make the same changes.
  const epoch = digest(`${edits.map(({ id }) => id).sort()} ${[...there.version().entries()].sort()}`).slice(0, 16)
  const actor = `${context.nodeId}~${epoch}` as ActorId
  const level = Math.min(...new Set(actors.map(levelOf)))
  const reseeded = reseed({
    history,
    base,
    schema,
    load: (parts, isConverted) => load(parts, atLevel(actor, isConverted ? schemaLevel(schema) : level)),
    migrating: options,
  })
  const { waits, failed = [], unconverted = [] } = reseeded
  if (waits) return { code: 'outdated', message: 'the document has the seed of another release', stored: there }
  // Both seeds are better than a lost edit.
  if (failed.length > 0) return undefined
  return { part: { kind: 'changes', records: reseeded.changes.map((bytes) => readChangeRecord(bytes)) }, unconverted }
}
