/** The changes that went through a channel last, which later ones refer to (`short-bundle.ts`). */
import type { ActorId } from '../causality/actor.ts'
import { type Beginning, isSameBeginning } from './beginnings.ts'
import { BEGINNING_BYTES_MAX } from './change-layout.ts'
import { RecentChange } from './following-change.ts'
import { REACH_MAX } from './short-bundle-layout.ts'

export class RecentChanges {
  readonly #changes: RecentChange[] = []

  /** The change at a place; undefined where none is kept. */
  at(number: number): RecentChange | undefined {
    const change = this.#changes[number % REACH_MAX]
    return change?.number === number ? change : undefined
  }

  /** The last change of an author before a place. */
  lastOf(author: ActorId, before: number): RecentChange | undefined {
    for (let back = 1; back < REACH_MAX && back <= before; back += 1) {
      const change = this.at(before - back)
      if (change?.beginning.author === author) return change
    }
    return undefined
  }

  /** The last change before a place that has this beginning. */
  lastLike(beginning: Beginning, before: number): RecentChange | undefined {
    for (let back = 1; back < REACH_MAX && back <= before; back += 1) {
      const change = this.at(before - back)
      if (change !== undefined && isSameBeginning(change.beginning, beginning)) return change
    }
    return undefined
  }

  /** Returns the entry to be filled with the change at a place. */
  vacate(number: number): RecentChange {
    const place = number % REACH_MAX
    // Without gaps, as arrays with gaps are slower.
    while (this.#changes.length <= place) this.#changes.push(new RecentChange())
    const change = this.#changes[place] as RecentChange
    change.number = -1
    return change
  }

  /** Reads and keeps a whole change, unless it has a note or many actors. Throws `CORE_DECODE_*`. */
  add(number: number, bytes: Uint8Array): RecentChange {
    const change = this.vacate(number)
    change.read(bytes)
    const { beginning } = change
    if (beginning.flags === 0 && beginning.bytes.length <= BEGINNING_BYTES_MAX) change.number = number
    return change
  }
}
