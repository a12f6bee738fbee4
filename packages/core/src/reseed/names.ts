/** Translates the ids that one seed generated. All seeds are written under one placeholder, so their ids collide. */
import { type ActorId, type ReplicaId, replicaOf } from '../causality/actor.ts'
import { isMigrationActor, isReservedActor, SEED_REPLICA, unnamed } from '../causality/reserved-actors.ts'
import { shortName } from '../types/new-ids.ts'
import type { Origin } from './match.ts'

/** Matches the ids of the list elements and nodes that some seeds or migrations make. */
export function idsBy(replicas: readonly ReplicaId[], beforeNode = ''): RegExp {
  const authors = replicas.map((replica) => RegExp.escape(JSON.stringify(replica).slice(1, -1))).join('|')
  const suffixes = replicas.map((replica) => shortName(unnamed(replica))).join('|')
  // Counters are safe integers. Without the bounds, a long word would take quadratic time.
  return new RegExp(`\\d{1,16}@(?:${authors})~[\\w-]{16}|${beforeNode}[0-9a-z]{1,11}\\.(?:${suffixes})`, 'g')
}

/** Every id of a seed contains one of these strings. */
export const ID_MARKS: readonly string[] = ['.33vrtsl1mx', '@joinery:seed~']

/** Whether the id of an element or node, or the last part of a key, was made by a seed. */
export const isSeeded = (id: string): boolean => /(\.33vrtsl1mx|@joinery:seed~.{16})$/.test(id)

/** What a migration has made counts as seeded, because it may be the new form of a seed. */
export class SeedNames implements Origin {
  readonly #seed: ActorId
  readonly #suffix: string
  /** Matches the ids of elements, and generated ids unless they are anchors. */
  readonly #made: RegExp
  readonly #stored = new Map<string, string>()
  readonly #taken = new Set<string>()

  /**
   * @param author the actor that repeats the edits.
   * @param actors those of both documents.
   */
  constructor(seed: ActorId, author: ActorId, actors: readonly ActorId[]) {
    this.#seed = seed
    // The letter keeps these ids apart from those that the author generates.
    this.#suffix = `.${shortName(author)}s`
    this.#made = idsBy([SEED_REPLICA, ...actors.filter(isMigrationActor).map(replicaOf)], '(?<![<>\\w])')
  }

  readonly isAuthor: Origin['isAuthor'] = isReservedActor
  readonly isMade = (id: string): boolean => this.idsIn(id).some((made) => id.endsWith(made))
  readonly withoutIds = (value: unknown): string => JSON.stringify(value ?? null).replace(this.#made, '')

  /** Returns each occurrence of such an id in a value. */
  idsIn(value: unknown): string[] {
    return JSON.stringify(value ?? null).match(this.#made) ?? []
  }

  /** Pairs two generated ids, unless either has a counterpart already. */
  pair(own: string, stored: string): void {
    if (this.#stored.has(own) || this.#taken.has(stored)) return
    this.#stored.set(own, stored)
    this.#taken.add(stored)
  }

  /** Replaces generated ids by their counterparts, or by new ids if they have none. */
  rename(text: string): string {
    // The counters of a migration and of the seed may be equal.
    const renewed = (id: string): string => (isSeeded(id) ? id.replace(/\..*/, '') : id.replace('.', '')) + this.#suffix
    return this.resolve(text).replace(this.#made, (id) => this.#stored.get(id) ?? (id.includes('@') ? id : renewed(id)))
  }

  /** Replaces the placeholder in the element ids that the seed itself stored. */
  resolve(text: string): string {
    return text.replaceAll(`@${unnamed(SEED_REPLICA)}`, `@${this.#seed}`)
  }
}
