/** Translates the ids that one seed generated. All seeds are written under one placeholder, so their ids collide. */
import type { ActorId } from '../causality/actor.ts'
import { isSeedActor, SEED_REPLICA, unnamed } from '../causality/reserved-actors.ts'
import { shortName } from '../types/new-ids.ts'
import type { Origin } from './match.ts'

/** The id of a node, edge, format or container, which ends with the placeholder's short name. Excludes anchors. */
const GENERATED = /(?<![<>\w])[0-9a-z]+\.33vrtsl1mx/g
const ELEMENT = /\d+@joinery:seed~[\w-]{16}/g

/** Every id of a seed contains one of these strings. */
export const ID_MARKS: readonly string[] = ['.33vrtsl1mx', '@joinery:seed~']

/** Whether the id of an element or node, or the last part of a key, was made by a seed. */
export const isSeeded = (id: string): boolean => /(\.33vrtsl1mx|@joinery:seed~.{16})$/.test(id)

/** Returns a value as JSON without the ids of seeds, for comparing it with content of another seed. */
const withoutIds = (value: unknown): string =>
  JSON.stringify(value ?? null)
    .replace(GENERATED, '')
    .replace(ELEMENT, '')

export const seeds: Origin = { isAuthor: isSeedActor, isMade: isSeeded, withoutIds }

/** Returns each occurrence of an id of a seed in a value. */
export const idsIn = (value: unknown): string[] =>
  [GENERATED, ELEMENT].flatMap((pattern) => JSON.stringify(value ?? null).match(pattern) ?? [])

export class SeedNames {
  readonly #seed: ActorId
  readonly #suffix: string
  readonly #stored = new Map<string, string>()
  readonly #taken = new Set<string>()

  /** @param author the actor that repeats the edits. */
  constructor(seed: ActorId, author: ActorId) {
    this.#seed = seed
    // The letter keeps these ids apart from those that the author generates.
    this.#suffix = `.${shortName(author)}s`
  }

  /** Pairs two generated ids, unless either has a counterpart already. */
  pair(own: string, stored: string): void {
    if (this.#stored.has(own) || this.#taken.has(stored)) return
    this.#stored.set(own, stored)
    this.#taken.add(stored)
  }

  /** Replaces generated ids by their counterparts, or by new ids if they have none. */
  rename(text: string): string {
    return this.resolve(text).replace(GENERATED, (id) => this.#stored.get(id) ?? id.replace(/\..*/, this.#suffix))
  }

  /** Replaces the placeholder in the element ids that the seed itself stored. */
  resolve(text: string): string {
    return text.replaceAll(`@${unnamed(SEED_REPLICA)}`, `@${this.#seed}`)
  }
}
