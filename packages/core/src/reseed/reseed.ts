/** Moves edits that were made on one seed to a document that began otherwise. See DESIGN.md. */
import type { ActorId } from '../causality/actor.ts'
import { isReservedActor } from '../causality/reserved-actors.ts'
import { atLevel, levelOf } from '../conversion/levels.ts'
import { unbundled } from '../document/bundle.ts'
import { openChange } from '../document/change.ts'
import type { Reseeded, Reseeding } from '../document/reseeder.ts'
import type { FieldSpecs } from '../document/schema.ts'
import { isSnapshot } from '../document/snapshot.ts'
import { anchoringIn } from '../kernel/spec.ts'
import { concurrentTools } from '../repeat/concurrent.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import { RepeatedSeries } from '../repeat/series.ts'
import { repeatHistory } from './repeat.ts'
import { isSameName, repeaterOf, repeatingActor } from './repeating-actor.ts'

export function reseed<S extends FieldSpecs>(reseeding: Reseeding<S>): Reseeded {
  const { history, base, shared = history.length } = reseeding
  const repeat = (edits: readonly Uint8Array[]): Reseeded =>
    named(reseeding, edits.slice(1), (author) => repeatHistory({ ...reseeding, history: edits }, author))
  if (shared <= 1 || shared === history.length) return repeat(history)
  // Other tabs may repeat the shared edits at the same time, so those get an actor of their own.
  const first = repeat(history.slice(0, shared))
  const rest = first.isRepeated && resume({ ...reseeding, base: [...base, ...first.changes] })
  if (!rest) return repeat(history)
  return {
    ...rest,
    changes: [...first.changes, ...rest.changes],
    sources: [...(first.sources ?? []), ...(rest.sources ?? [])],
    failed: [...(first.failed ?? []), ...(rest.failed ?? [])],
  }
}

/**
 * Repeats the rest of a history whose shared edits the stored document has already. Returns undefined if it lacks them,
 * or if the rest would have changed how they were repeated.
 */
export function resume<S extends FieldSpecs>(reseeding: Reseeding<S>): Reseeded | undefined {
  const { history, base, node, load, shared = 0 } = reseeding
  const [earlier, later] = [history.slice(1, shared), history.slice(shared)]
  if (!earlier[0]) return undefined
  const [stored, first] = [new Map(load(base).version().entries()), openChange(earlier[0])]
  // Edits that need nothing of their seed keep their dots.
  if (stored.has(first.header.actor)) {
    const passed = named(reseeding, later, (author) => repeatHistory(reseeding, author, 'pass'))
    return passed.isRepeated && passed
  }
  const repeater = repeaterOf(stored.keys(), node, first)
  const parts = base.flatMap(unbundled)
  const at = parts.findIndex((part) => !isSnapshot(part) && openChange(part).header.actor === repeater)
  if (!repeater || at < 0) return undefined
  // Repeating the shared edits again shows which of the stored elements they have made.
  const { changes, sources, failed = [] } = repeatHistory({ ...reseeding, base: parts.slice(0, at) }, repeater, 'flush')
  if (!sources) return undefined
  const count = sources.filter((source) => source < shared).length
  if (!isSameName(repeater, repeatingActor(node, earlier, changes.slice(0, count)))) return undefined
  const before = [...parts.slice(0, at), ...changes.slice(0, count)]
  const edits = changes.slice(count).map((bytes, i) => ({ bytes, index: sources[count + i] as number }))
  const moved = named(reseeding, later, (author) => underAuthor(reseeding, { before, edits, repeater }, author))
  return { ...moved, failed: [...failed.filter((index) => index >= shared), ...(moved.failed ?? [])] }
}

/** The name depends on the changes, so they are made twice. */
function named<S extends FieldSpecs>(
  { node, base, load }: Reseeding<S>,
  edits: readonly Uint8Array[],
  repeat: (author: ActorId) => Reseeded,
): Reseeded {
  const trial = repeat(repeatingActor(node, edits))
  if (!trial.isRepeated) return trial
  const author = repeatingActor(node, edits, trial.changes)
  // Another tab has been faster.
  const isStored = [...load(base).version().entries()].some(([actor]) => isSameName(actor, author))
  return isStored ? { changes: [], sources: [], usesSeed: true, isRepeated: true } : repeat(author)
}

interface Continuation {
  /** The document on which `repeater` has made the edits. */
  readonly before: readonly Uint8Array[]
  readonly edits: readonly { readonly bytes: Uint8Array; readonly index: number }[]
  readonly repeater: ActorId
}

/** Several tabs may continue one actor, so each needs another. */
function underAuthor<S extends FieldSpecs>(
  { base, schema, load }: Reseeding<S>,
  { before, edits, repeater }: Continuation,
  author: ActorId,
): Reseeded {
  const series = new RepeatedSeries<S, Continuation['edits'][number]>({
    load: () => load(before),
    tools: {
      ...concurrentTools(load([...before, ...edits.map(({ bytes }) => bytes)])),
      observed: (_, own) => ({ sees: ({ actor }) => isReservedActor(actor) || actor === repeater || actor === own }),
    },
    again: new RepeatedEdits({ anchoring: anchoringIn(schema) }),
    target: load(base, atLevel(author, levelOf(repeater))),
  })
  for (const edit of edits) series.repeat(edit)
  series.flush()
  return {
    changes: series.changes.map(({ bytes }) => bytes),
    sources: series.changes.map(({ edit }) => edit.index),
    failed: series.incomplete.filter(({ outcome }) => outcome === 'failed').map(({ edit }) => edit.index),
    usesSeed: true,
    isRepeated: true,
  }
}
