/** Repeats the private edits that a device has made on its own seed, if the document turns out to have another. */
import { type ActorId, type FieldSpecs, isSeedActor, readChangeRecord, type Seed } from '@joinery/core'
import { atLevel, levelOf, reseederOf } from '@joinery/core/internal'
import type { Opened } from '../content/inspect.ts'
import type { Part } from '../content/parts.ts'
import { replay } from '../content/replay.ts'
import { digest } from '../crypto/symmetric.ts'
import { type DocSettings, loadDoc } from './plaintext.ts'

/** Returns the changes that replace the envelopes of the edits, or undefined if those can stay as they are. */
export function onStoredSeed<S extends FieldSpecs>(
  options: DocSettings<S>,
  seed: Seed | undefined,
  edits: readonly Opened[],
  stored: readonly Opened[],
): Part | undefined {
  const reseed = reseederOf(seed)
  if (!reseed || stored.length === 0) return undefined
  const [history, base] = [edits, stored].map((envelopes) =>
    replay(envelopes.map(({ part }) => part)).steps.map(({ bytes }) => bytes),
  ) as [Uint8Array[], Uint8Array[]]
  // An edit that depends on stored content was made after the two had merged.
  const count = edits.reduce((sum, { part }) => sum + (part.kind === 'changes' ? part.records.length : Infinity), 0)
  const [first, ...actors] = history.length < count ? [] : history.map((bytes) => readChangeRecord(bytes).header.actor)
  const load = (parts: readonly Uint8Array[], actor?: ActorId) =>
    loadDoc(
      options,
      parts.map((bytes) => ({ bytes })),
      actor,
    )
  if (!first || !isSeedActor(first)) return undefined
  const version = load(base).version()
  if (version.get(first) > 0) return undefined
  // Tabs that have read the same content make the same changes.
  const epoch = digest(`${edits.map(({ id }) => id).sort()} ${[...version.entries()].sort()}`).slice(0, 16)
  const actor = atLevel(`${options.context.nodeId}~${epoch}` as ActorId, Math.min(...new Set(actors.map(levelOf))))
  const { changes, failed = [] } = reseed({
    history,
    base,
    schema: options.schema,
    load: (parts) => load(parts, actor),
  })
  // Both seeds are better than a lost edit.
  return failed.length > 0 ? undefined : { kind: 'changes', records: changes.map((bytes) => readChangeRecord(bytes)) }
}
