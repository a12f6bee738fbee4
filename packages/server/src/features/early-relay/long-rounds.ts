import { sleep } from '../../documents/yield-to-event-loop.ts'

/** Interval between commits of changes that all subscribers have received early. It delays acknowledgements. */
const ROUND_MS = 25

/** A pause that all documents share, so that their commits share a flush. */
export class LongRounds {
  #pause: Promise<void> | undefined

  /** Resolves when the next round begins. */
  next(): Promise<void> {
    this.#pause ??= sleep(ROUND_MS).then(() => {
      this.#pause = undefined
    })
    return this.#pause
  }
}
