/** Relates the records of two trial runs of a migration to each other, and to those of the real document. */
import type { ActorId, ReplicaId } from '../causality/actor.ts'
import { isMigrationActor, unnamed } from '../causality/reserved-actors.ts'
import { gapsOf } from '../diff/gaps.ts'
import { unmoved } from '../diff/order.ts'
import { refuse } from '../errors.ts'
import { ascendingPairs, type Item, match, type Origin } from '../reseed/match.ts'
import { shortName } from '../types/new-ids.ts'

/** A record of the run with the edits. */
export interface Counterpart<I extends Item> {
  readonly after: I
  /** Undefined if the edits have added it. */
  readonly before: I | undefined
  readonly stored: I | undefined
}

export interface Correspondence<I extends Item> {
  readonly kept: readonly Counterpart<I>[]
  /** The stored records that the edits have removed, and whether others have changed them. */
  readonly removed: readonly { readonly stored: I; readonly isEdited: boolean }[]
}

export const unconvertible = (reason: string): never => refuse('CORE_PRECONDITION_FAILED', reason)

/** Matches the ids of the list elements and nodes that some migrations make. */
function idsBy(replicas: readonly ReplicaId[]): RegExp {
  const authors = replicas.map((replica) => RegExp.escape(JSON.stringify(replica).slice(1, -1))).join('|')
  const suffixes = replicas.map((replica) => shortName(unnamed(replica))).join('|')
  return new RegExp(`\\d+@(?:${authors})~[\\w-]{16}|[0-9a-z]+\\.(?:${suffixes})`, 'g')
}

export class Counterparts implements Origin {
  readonly #trial: RegExp
  readonly #made: RegExp
  /** The stored ids, by those of the trial runs. */
  readonly #names = new Map<string, string>()

  /** @param trial the authors of the trial runs. @param real those of the migrations themselves. */
  constructor(trial: readonly ReplicaId[], real: readonly ReplicaId[]) {
    this.#trial = idsBy(trial)
    this.#made = idsBy([...trial, ...real])
  }

  readonly isAuthor = (actor: ActorId): boolean => isMigrationActor(actor)
  readonly isMade = (id: string): boolean => id.search(this.#made) >= 0
  readonly withoutIds = (value: unknown): string => JSON.stringify(value ?? null).replace(this.#made, '')

  /** Whether a text has an id that exists only in a trial run. */
  hasTrialId(text: string): boolean {
    return text.search(this.#trial) >= 0
  }

  name(id: string, stored: string): void {
    this.#names.set(id, stored)
  }

  /** Replaces the ids of trial runs as far as they have counterparts. */
  translate(text: string): string {
    return text.replace(this.#trial, (id) => this.#names.get(id) ?? id)
  }

  /** Like `translate`, for a text that is about to be written. */
  readonly rename = (text: string): string => {
    const renamed = this.translate(text)
    return this.hasTrialId(renamed) ? unconvertible('a value refers to a record that was not found') : renamed
  }

  /** Whether values of the two runs differ, other than in their ids for the same record. */
  differ(before: unknown, after: unknown): boolean {
    const [a, b] = [before, after].map((value) =>
      this.translate(JSON.stringify(value ?? null)).replace(this.#trial, ''),
    )
    return a !== b
  }

  /** Throws if the edits changed a record that the migration has made, and the stored document lacks it. */
  relate<I extends Item>(before: readonly I[], after: readonly I[], stored: readonly I[]): Correspondence<I> {
    const sources = this.#pair(after, before)
    const targets = this.#pair(before, stored)
    const isEdited = (item: I): boolean =>
      targets.has(item) && this.withoutIds(item.value) !== this.withoutIds(targets.get(item)?.value)
    this.#pairReplaced(after, before, sources, isEdited)
    const byId = new Map(stored.map((item) => [item.id, item]))
    const kept = after.map((item): Counterpart<I> => {
      const source = sources.get(item)
      const target = source ? targets.get(source) : byId.get(item.id)
      if (target) for (const { id } of [item, source ?? item]) this.name(id, target.id)
      else if (source && this.hasTrialId(source.id) && this.withoutIds(source.value) !== this.withoutIds(item.value))
        unconvertible('the edited record was not found')
      return { after: item, before: source, stored: target }
    })
    const taken = new Set(sources.values())
    const removed = [...targets].filter(([item]) => !taken.has(item))
    for (const [item, target] of removed) this.name(item.id, target.id)
    return { kept, removed: removed.map(([item, target]) => ({ stored: target, isEdited: isEdited(item) })) }
  }

  /** Pairs the records that a trial run has made by their content, and the others by their ids. */
  #pair<I extends Item>(own: readonly I[], others: readonly I[]): Map<I, I> {
    const made = own.filter(({ id }) => this.hasTrialId(id))
    const found = (made.length > 0 ? match(made, others, () => true, this) : new Map()) as Map<I, I>
    const byId = new Map(others.map((item) => [item.id, item]))
    for (const item of own) if (byId.has(item.id)) found.set(item, byId.get(item.id) as I)
    return found
  }

  /** Takes a record for an edited one if it stands in the place of another. */
  #pairReplaced<I extends Item>(
    after: readonly I[],
    before: readonly I[],
    found: Map<I, I>,
    isEdited: (item: I) => boolean,
  ): void {
    const taken = new Set(found.values())
    for (const gap of gapsOf(after, before, ascendingPairs(after, before, found))) {
      const added = gap.a.filter((item) => !found.has(item) && this.hasTrialId(item.id))
      const gone = gap.b.filter((item) => !taken.has(item) && this.hasTrialId(item.id))
      if (added.length === gone.length) for (const [i, item] of added.entries()) found.set(item, gone[i] as I)
      else if (added.length > 0 && gone.some(isEdited)) unconvertible('the edited record is ambiguous')
    }
  }
}

/** Returns those of some siblings that the edits have not moved. @param order the siblings before the edits. */
export function inPlace<I extends Item>(siblings: readonly Counterpart<I>[], order: readonly string[]): Set<I> {
  const indices = new Map<string | undefined, number>(order.map((id, index) => [id, index]))
  const origins = siblings.map(({ before }) => indices.get(before?.id))
  const still = unmoved(origins.map((from) => (from === undefined ? undefined : { from })))
  return new Set(still.map((index) => (siblings[index] as Counterpart<I>).after))
}
