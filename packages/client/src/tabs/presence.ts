/** Makes the tabs of a device appear as one client: only the tab whose presence changed last publishes it. */
import { isSame } from '../local/stored-document.ts'

export const ABSENT: Uint8Array = new Uint8Array(0)

export class DevicePresence {
  /** The ranks of the other tabs. The highest rank wins, and 0 stands for no presence. */
  readonly others: Map<string, number> = new Map()
  rank = 0
  readonly #self: string
  readonly #publish: (state: Uint8Array) => void
  readonly #onRank: () => void
  #state: Uint8Array = ABSENT

  constructor(self: string, publish: (state: Uint8Array) => void, onRank: () => void) {
    this.#self = self
    this.#publish = publish
    this.#onRank = onRank
  }

  get #isShown(): boolean {
    return (
      this.rank > 0 &&
      [...this.others].every(([tab, rank]) => (rank === this.rank ? tab < this.#self : rank < this.rank))
    )
  }

  /** Sets or renews this tab's presence. */
  set(state: Uint8Array): void {
    const wasShown = this.#isShown
    if (!isSame(state, this.#state) && (state.length === 0 || !wasShown)) {
      this.rank = state.length && Math.max(0, ...this.others.values()) + 1
      this.#onRank()
    }
    this.#state = state
    if (wasShown || this.#isShown) this.#publish(state)
  }

  /** @param rank undefined if the tab has closed. */
  hear(tab: string, rank: number | undefined): void {
    const wasShown = this.#isShown
    if (rank === undefined) this.others.delete(tab)
    else this.others.set(tab, rank)
    if (wasShown !== this.#isShown) this.#publish(wasShown ? ABSENT : this.#state)
  }
}
