/** The state of one comparison of a seed with the stored document. */

import { isSame, type Target } from '../kernel/repetition.ts'
import type { RepeatedEdits } from '../repeat/edits.ts'
import type { SeedNames } from './names.ts'

/** One value in the device's seed, after the device's edits, and in the stored document. */
export interface Versions<T = Target> {
  readonly own: T
  /** Undefined if the edits removed the value. */
  readonly edited: T | undefined
  readonly stored: T
}

export const isEdited = (own: unknown, edited: unknown): boolean => edited !== undefined && !isSame(own, edited)

/** A part of the seed that the stored document lacks. It is written only if the edits need it. */
export interface Graft {
  /** The id by which other values may refer to the part. */
  readonly id?: string
  readonly isEdited: boolean
  /** The parts whose ids occur in this value are written first. */
  readonly content?: unknown
  readonly parent?: Graft | undefined
  write(): void
}

export class Grafting {
  readonly names: SeedNames
  readonly again: RepeatedEdits
  /** Values that are still to be compared. */
  readonly queue: Versions[] = []
  /** Whether all values so far were lists or trees that another seed has filled with other records. */
  isUnrelated = true
  /** The ids to which the edits added a reference. */
  readonly #referenced = new Set<string | undefined>()
  readonly #byId = new Map<string | undefined, Graft>()
  readonly #unwritten = new Set<Graft>()

  constructor(names: SeedNames, again: RepeatedEdits, root: Versions) {
    this.names = names
    this.again = again
    const added = new Map<string, number>()
    for (const id of names.idsIn(root.edited)) added.set(id, (added.get(id) ?? 0) + 1)
    for (const id of names.idsIn(root.own)) added.set(id, (added.get(id) ?? 0) - 1)
    for (const [id, count] of added) if (count > 0) this.#referenced.add(names.resolve(id))
  }

  offer(graft: Graft): void {
    this.#byId.set(graft.id, graft)
    this.#unwritten.add(graft)
  }

  writeNeeded(): void {
    for (const graft of this.#unwritten) {
      if (graft.isEdited || this.#referenced.has(graft.id)) this.#write(graft)
    }
  }

  #write(graft: Graft | undefined): void {
    if (!graft || !this.#unwritten.delete(graft)) return
    this.#write(graft.parent)
    for (const id of this.names.idsIn(graft.content)) this.#write(this.#byId.get(this.names.resolve(id)))
    graft.write()
  }
}
