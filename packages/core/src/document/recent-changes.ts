/** The most recent changes on a channel, which later changes can refer to (see `short-bundle.ts`). */
import type { ActorId } from '../causality/actor.ts'
import { type Beginning, isSameBeginning } from './beginnings.ts'
import type { ChangeRecord } from './change.ts'
import { BEGINNING_BYTES_MAX } from './change-layout.ts'
import { RecentChange } from './following-change.ts'
import { REACH_MAX } from './short-bundle-layout.ts'

export class RecentChanges {
  readonly #changes: RecentChange[] = []

  /** Returns the change with a sequence number, or undefined if it is not cached. */
  at(number: number): RecentChange | undefined {
    const change = this.#changes[number % REACH_MAX]
    return change?.number === number ? change : undefined
  }

  /** Returns an author's last change before a sequence number. */
  lastOf(author: ActorId, before: number): RecentChange | undefined {
    for (let back = 1; back < REACH_MAX && back <= before; back += 1) {
      const change = this.at(before - back)
      if (change?.beginning.author === author) return change
    }
    return undefined
  }

  /** Returns the last change with the given header prefix before a sequence number. */
  lastLike(beginning: Beginning, before: number): RecentChange | undefined {
    for (let back = 1; back < REACH_MAX && back <= before; back += 1) {
      const change = this.at(before - back)
      if (change && isSameBeginning(change.beginning, beginning)) return change
    }
    return undefined
  }

  /** Invalidates and returns the entry to reuse for a sequence number. */
  vacate(number: number): RecentChange {
    const place = number % REACH_MAX
    // Keep the array dense, because arrays with holes are slower.
    while (this.#changes.length <= place) this.#changes.push(new RecentChange())
    const change = this.#changes[place] as RecentChange
    change.number = -1
    return change
  }

  /** Caches a change unless it has metadata or too many actors. */
  add(number: number, record: ChangeRecord): RecentChange {
    const change = this.vacate(number)
    change.take(record)
    const { beginning } = change
    if (beginning.flags === 0 && beginning.bytes.length <= BEGINNING_BYTES_MAX) change.number = number
    return change
  }
}
