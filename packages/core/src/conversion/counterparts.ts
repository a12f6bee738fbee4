/** Relates the records of two trial runs of a migration to each other, and to those of the real document. */
import type { ActorId } from '../causality/actor.ts'
import { isMigrationActor } from '../causality/reserved-actors.ts'
import { gapsOf } from '../diff/gaps.ts'
import { uniqueKeys } from '../diff/sequence.ts'
import { refuse } from '../errors.ts'
import { ascendingPairs, type Item, match, type Origin } from '../reseed/match.ts'
import { idsBy } from '../reseed/names.ts'
import type { Side, Sources } from './sources.ts'
import type { Trial } from './trial.ts'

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
  /** The changed records whose counterparts are unknown. */
  readonly lost: readonly I[]
}

export const unconvertible = (reason: string): never => refuse('CORE_PRECONDITION_FAILED', reason)

export class Counterparts implements Origin {
  readonly #trial: RegExp
  readonly #made: RegExp
  readonly #sources: Sources
  /** The stored ids, by those of the trial runs. */
  readonly #names = new Map<string, string>()

  constructor({ authors, migrations, sources }: Trial) {
    this.#trial = idsBy(authors)
    this.#made = idsBy([...authors, ...migrations.map(({ replica }) => replica)])
    this.#sources = sources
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

  /** @param deleted the deleted nodes, if the stored records are those of a tree. */
  relate<I extends Item>(before: I[], after: I[], stored: I[], deleted?: I[]): Correspondence<I> {
    const targets = this.#pair(before, stored)
    const missing = deleted?.length ? before.filter((item) => !targets.has(item)) : []
    for (const [item, target] of this.#pair(missing, deleted ?? [])) targets.set(item, target)
    const differs = (a: I, b: I | undefined): boolean => !!b && this.withoutIds(a.value) !== this.withoutIds(b.value)
    const isEdited = (item: I): boolean => differs(item, targets.get(item))
    const { sources, unsure } = this.#pairRuns(after, before, isEdited)
    const byId = new Map(stored.map((item) => [item.id, item]))
    const [kept, lost] = [[] as Counterpart<I>[], after.filter((item) => unsure.has(item))]
    for (const item of after.filter((each) => !unsure.has(each))) {
      const source = sources.get(item)
      const target = source ? targets.get(source) : byId.get(item.id)
      if (target) for (const { id } of [item, source ?? item]) this.name(id, target.id)
      else if ((deleted || this.hasTrialId(item.id)) && differs(item, source)) lost.push(item)
      if (target || !source) kept.push({ after: item, before: source, stored: target })
    }
    const taken = new Set(sources.values())
    const gone = [...targets].filter(([item]) => !taken.has(item) && !unsure.has(item))
    for (const [item, target] of gone) this.name(item.id, target.id)
    return { kept, lost, removed: gone.map(([item, target]) => ({ stored: target, isEdited: isEdited(item) })) }
  }

  /** Pairs the records that a trial run has made by their content, and the others by their ids. */
  #pair<I extends Item>(own: readonly I[], others: readonly I[]): Map<I, I> {
    const made = own.filter(({ id }) => this.hasTrialId(id))
    const found = (made.length > 0 ? match(made, others, () => true, this) : new Map()) as Map<I, I>
    const byId = new Map(others.map((item) => [item.id, item]))
    for (const item of own) if (byId.has(item.id)) found.set(item, byId.get(item.id) as I)
    return found
  }

  /**
   * Pairs records by the old ones that they were made from. Without those, a record in the place of another may be an
   * edited one or a new one, which matters only if others have edited it.
   */
  #pairRuns<I extends Item>(after: readonly I[], before: readonly I[], isEdited: (item: I) => boolean) {
    const [now, former] = this.#bySource(after, before)
    const traced = new Set([...now.values(), ...former.values()])
    const [a, b] = [after, before].map((items) => items.filter((item) => !traced.has(item))) as [I[], I[]]
    const [sources, unsure] = [this.#pair(a, b), new Set<I>()]
    const taken = new Set(sources.values())
    const isNew = (item: I): boolean => !sources.has(item) && !taken.has(item) && this.hasTrialId(item.id)
    for (const gap of [...gapsOf(a, b, ascendingPairs(a, b, sources))]) {
      const [added, gone] = [gap.a.filter(isNew), gap.b.filter(isNew)]
      if (added.length > 0 && gone.some(isEdited)) for (const item of [...added, ...gone]) unsure.add(item)
      else if (added.length === gone.length) for (const [i, item] of added.entries()) sources.set(item, gone[i] as I)
    }
    for (const [source, item] of now) if (former.has(source)) sources.set(item, former.get(source) as I)
    return { sources, unsure }
  }

  /** Returns the records of each run by their sources, unless a source has several in either run. */
  #bySource<I extends Item>(after: readonly I[], before: readonly I[]): readonly [Map<string, I>, Map<string, I>] {
    const made = [after, before].map((items) => items.filter(({ id }) => this.hasTrialId(id)))
    const attempt = (side: Side) => {
      const keys = made.map((items) => items.map(({ id }) => this.#sources.of(id, side) ?? ''))
      const unique = keys.map((each) => uniqueKeys(each))
      const shared = new Set(['', ...keys.flatMap((each, run) => each.filter((key) => !unique[run]?.has(key)))])
      const entries = (run: number) => (made[run] as I[]).map((item, i) => [keys[run]?.[i] as string, item] as const)
      return [0, 1].map((run) => new Map(entries(run).filter(([key]) => !shared.has(key)))) as [
        Map<string, I>,
        Map<string, I>,
      ]
    }
    const [earlier, later] = [attempt('earlier'), attempt('later')]
    return later[0].size + later[1].size > earlier[0].size + earlier[1].size ? later : earlier
  }
}
