/**
 * Prevents id collisions between two different seeds in one document. Seeds are written under a placeholder actor, so
 * they all generate the same ids for tree and graph nodes, and unrelated nodes would merge. The seed encoding cannot
 * change, because all releases must produce the same bytes. Instead, the second seed and the edits based on it are
 * rewritten on collision. Devices with the same seed rewrite it identically.
 *
 * A seed can also be emptied. Its dots remain, so that edits that overwrote its values stay valid.
 */
import type { ActorId } from '../causality/actor.ts'
import { SEED_REPLICA, unnamed } from '../causality/reserved-actors.ts'
import { checksum32 } from '../codec/checksum.ts'
import type { JsonValue } from '../codec/json.ts'
import { offsetsOf, overwritten } from '../codec/replace-bytes.ts'
import { type Change, openChange } from '../document/change.ts'
import { contentActor } from '../document/content-actor.ts'
import { hasAuthor } from '../document/migration-marks.ts'
import type { Reseeded, Reseeding } from '../document/reseeder.ts'
import { rewriteChange } from '../document/restamp.ts'
import type { FieldSpecs } from '../document/schema.ts'
import { KIND_CHANGE } from '../kernel/block-layout.ts'
import { shortName } from '../types/new-ids.ts'

const SLASH = 0x2f

/** Adds the seed to the stored document: emptied if the edits then have the same effects, and otherwise whole. */
export function addSeed<S extends FieldSpecs>({ history, base, load }: Reseeding<S>): Reseeded {
  const whole = hasAuthor(load(base), SEED_REPLICA)
    ? separateSeed(history, load(history.slice(0, 1)).toJSON())
    : history
  const emptied = separateSeed(history)
  const effectsOf = (changes: readonly Uint8Array[]): string => {
    const doc = load([...base, changes[0] as Uint8Array])
    const effects: unknown[] = []
    doc.subscribe(({ patches }) => effects.push(patches))
    for (const bytes of changes) doc.apply(bytes)
    // Omit list indices and counter totals, which the seed affects.
    return JSON.stringify(effects, (_, value) => (typeof value === 'number' ? 0 : value))
  }
  const usesSeed = emptied === history || effectsOf(emptied) !== effectsOf(whole)
  return { changes: usesSeed ? whole : emptied, usesSeed }
}

/**
 * Returns the changes with new ids for the seed's nodes.
 * @param changes a seed, followed by all edits based on it. None may have been sent yet.
 * @param content the seed as plain data. If omitted, the seed is emptied, unless an edit stores one of its ids.
 */
function separateSeed(changes: readonly Uint8Array[], content?: JsonValue): readonly Uint8Array[] {
  const opened = changes.map((bytes) => openChange(bytes))
  let seed = opened[0] as Change
  const before = seed.header.actor
  const shared = `.${shortName(unnamed(SEED_REPLICA))}`
  const own = `.${shortName(before)}`.padEnd(shared.length, '0').slice(0, shared.length)
  if (!content) {
    // The payload of an empty change is a field count of zero.
    opened[0] = seed = { ...seed, bytes: Uint8Array.of(KIND_CHANGE, 0), payloadAt: 1 }
    for (const { bytes, payloadAt } of opened) {
      for (const id of [shared, before]) if ([...offsetsOf(bytes, id, payloadAt)].length > 0) return changes
    }
  }
  const ids = new Set(nodeIdsIn(content))
  const renamed = (change: Change): Change => {
    const { bytes, payloadAt } = change
    // Test for the slash too: the length prefix of a long `parent/child` key can be mistaken for a digit.
    const isNode = (at: number): boolean =>
      bytes[at + shared.length] === SLASH || ids.has(counterBefore(bytes, at) + shared)
    return { ...change, bytes: overwritten(bytes, [...offsetsOf(bytes, shared, payloadAt)].filter(isNode), own) }
  }
  const after = contentActor(renamed(seed))
  if (after === before) return changes
  const name = (actor: ActorId): ActorId => (actor === before ? after : actor)
  const checks = new Map<ActorId, number>()
  return opened.map(renamed).map(({ bytes, header, actors, ...change }) => {
    const deps = header.deps.map((dep) => ({ ...dep, actor: name(dep.actor) }))
    // Edits may have stored ids of the seed's list elements, and those ids contain the seed's actor id.
    const edited = overwritten(bytes, offsetsOf(bytes, before, change.payloadAt), after)
    const written = rewriteChange(
      { ...change, bytes: edited, header: { ...header, deps }, actors: actors.map(name) },
      {},
      checks.get(header.actor),
    )
    checks.set(header.actor, checksum32(written))
    return written
  })
}

/** Yields the ids of tree nodes and the keys of graphs. Skips rich text ids, which look alike but must not change. */
function* nodeIdsIn(value?: JsonValue): Generator<string> {
  if (typeof value !== 'object' || value === null) return
  const { id, children, nodes, edges } = value as Readonly<Record<string, JsonValue>>
  if (typeof id === 'string' && children) yield id
  yield* Object.keys({ ...(nodes as object), ...(edges as object) })
  for (const inner of Object.values(value)) yield* nodeIdsIn(inner)
}

/** Returns the base-36 digits that end at an offset. */
function counterBefore(bytes: Uint8Array, end: number): string {
  return `${/[0-9a-z]*$/.exec(String.fromCharCode(...bytes.subarray(0, end).subarray(-8)))}`
}
