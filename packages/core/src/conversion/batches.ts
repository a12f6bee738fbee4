/** Groups outdated edits, and finds for each group what its author saw. */
import type { ActorId } from '../causality/actor.ts'
import { isMigrationActor, isReservedActor } from '../causality/reserved-actors.ts'
import { readBundle } from '../document/bundle.ts'
import { type Change, type ChangeHeader, isChange, lastOf, openChange } from '../document/change.ts'
import { isSnapshot, openSnapshot } from '../document/snapshot.ts'
import { levelOf } from './levels.ts'

/** What a device has of a document. */
export interface Unsent {
  /** Snapshots, bundles and changes, in an order in which they apply. May include the edits. */
  readonly history: readonly Uint8Array[]
  /** The changes that the server has not stored, oldest first. */
  readonly edits: readonly Uint8Array[]
  /** The changes that carry the edits to the server. They differ only in an encrypted document. */
  readonly outgoing: readonly Outgoing[]
}

export interface Outgoing {
  readonly actor: ActorId
  readonly last: number
  readonly bytes: Uint8Array
}

/** Consecutive edits of one level. */
export interface Batch {
  /** All that the server has stored, and the earlier edits. */
  readonly stored: readonly Uint8Array[]
  /** The part of that before the first migration on which the edits do not depend. */
  readonly seen: readonly Uint8Array[]
  readonly edits: readonly Change[]
  readonly level: number
}

const CONVERTED = 'joinery:converted:'

const nameOf = (header: ChangeHeader): string => `${lastOf(header)}@${header.actor}`

/** Returns the `author` of the change that converts the unsent edits up to this one. */
export const convertingUpTo = ({ header }: Change): string => CONVERTED + nameOf(header)

const partsOf = (history: Unsent['history']): Uint8Array[] =>
  history.flatMap((part) => (isSnapshot(part) || isChange(part) ? part : readBundle(part)))

/** Returns the history without the edits, as single changes and snapshots. */
export function storedParts({ history, edits }: Pick<Unsent, 'history' | 'edits'>): Uint8Array[] {
  // The history may also have later edits, which another tab has made in the meantime.
  const firsts = new Map(
    edits
      .toReversed()
      .map((bytes) => openChange(bytes).header)
      .map(({ actor, first }) => [actor, first]),
  )
  const isStored = ({ actor, first }: ChangeHeader): boolean => first < (firsts.get(actor) ?? Infinity)
  return partsOf(history).filter((part) => isSnapshot(part) || isStored(openChange(part).header))
}

/**
 * A snapshot in the history may include unsent edits, which would then seem to have no effect. The server's document
 * replaces it, and shows which of them are stored.
 */
export async function separated(unsent: Unsent, download: () => Promise<Uint8Array>): Promise<Unsent> {
  const editsOutside = (snapshot: Uint8Array): Uint8Array[] => {
    const { version } = openSnapshot(snapshot)
    const isOutside = ({ actor, first }: ChangeHeader): boolean => version.get(actor) < first
    return unsent.edits.filter((bytes) => isOutside(openChange(bytes).header))
  }
  const hasEdits = (part: Uint8Array): boolean => isSnapshot(part) && editsOutside(part).length < unsent.edits.length
  if (!unsent.history.some(hasEdits)) return unsent
  const stored = await download()
  const history = unsent.history.map((part) => (hasEdits(part) ? stored : part))
  return { ...unsent, history, edits: editsOutside(stored) }
}

/** Returns the batches that are below `level`. */
export function outdatedBatches(unsent: Unsent, level: number): Batch[] {
  const stored = storedParts(unsent)
  const edits = unsent.edits.map((bytes) => openChange(bytes))
  const levels = levelsOf(edits, partsOf(unsent.history))
  const [parts, batches] = [[] as Uint8Array[], [] as Batch[]]
  const known = new Map<ActorId, number>()
  const note = (actor: ActorId, last: number): unknown => known.set(actor, Math.max(last, known.get(actor) ?? 0))
  const isReady = ({ actor, first, deps }: ChangeHeader): boolean =>
    [{ actor, counter: first - 1 }, ...deps].every(({ actor, counter }) => counter <= (known.get(actor) ?? 0))
  let next = 0
  const takeReady = (): void => {
    let open: (Batch & { readonly edits: Change[] }) | undefined
    for (let edit = edits[next]; edit && isReady(edit.header); edit = edits[next]) {
      const own = levels[next] as number
      if (own >= level) open = undefined
      else if (open?.level === own) open.edits.push(edit)
      else {
        open = { stored: [...stored, ...unsent.edits.slice(0, next)], seen: [...parts], edits: [edit], level: own }
        batches.push(open)
      }
      parts.push(edit.bytes)
      note(edit.header.actor, lastOf(edit.header))
      next += 1
    }
  }
  for (const part of stored) {
    const header = isSnapshot(part) ? undefined : openChange(part).header
    if (!header || isMigrationActor(header.actor)) takeReady()
    parts.push(part)
    if (header) note(header.actor, lastOf(header))
    else for (const [actor, last] of openSnapshot(part).version.entries()) note(actor, last)
  }
  takeReady()
  if (next < edits.length) throw new Error('the stored history lacks changes that the edits depend on')
  return batches
}

/**
 * An edit has the level of its actor, or that of the change that has converted it. A tab may receive that change from
 * the server before it learns that the edit is stored.
 */
function levelsOf(edits: readonly Change[], history: readonly Uint8Array[]): number[] {
  const converted = new Map<string | undefined, number>()
  for (const { header } of [...history.filter(isChange).map((bytes) => openChange(bytes)), ...edits])
    converted.set(header.author, Math.max(levelOf(header.actor), converted.get(header.author) ?? 0))
  let floor = 0
  const levelsFromLast = edits.toReversed().map((edit) => {
    const { actor } = edit.header
    floor = Math.max(floor, converted.get(convertingUpTo(edit)) ?? 0)
    return isReservedActor(actor) ? Infinity : Math.max(floor, levelOf(actor))
  })
  return levelsFromLast.reverse()
}
