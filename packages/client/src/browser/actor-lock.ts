/** Locks the actor that this tab writes under: no other tab may use it at the same time. */
import type { ActorId } from '@joinery/core'
import type { TabLocks } from './tab-locks.ts'

export class ActorLock {
  readonly #locks: TabLocks
  #held: { readonly actor: ActorId; readonly release: () => void } | undefined
  /** Requests run one after the other: each ends with the actor that is this tab's from then on. */
  #last: Promise<unknown> = Promise.resolve()

  constructor(locks: TabLocks) {
    this.#locks = locks
  }

  get actor(): ActorId | undefined {
    return this.#held?.actor
  }

  /**
   * Takes one of these actors that no open tab uses, or else the drawn one: reusing actors keeps version vectors short. Once this tab has an
   * actor it keeps it.
   */
  take(actors: readonly ActorId[], drawn: ActorId): Promise<ActorId> {
    return this.#inOrder(() => this.#take(actors, drawn))
  }

  async #take(actors: readonly ActorId[], drawn: ActorId): Promise<ActorId> {
    for (const actor of this.#held === undefined ? actors : []) {
      const release = await this.#locks.hold(`actor/${actor}`, { ifAvailable: true })
      if (release === undefined) continue
      this.#held = { actor, release }
      return actor
    }
    return this.#held?.actor ?? this.#use(drawn)
  }

  /** Takes this actor if no open tab uses it, else the drawn one. Answers whether it did. */
  async claim(actor: ActorId, drawn: ActorId): Promise<boolean> {
    return (await this.take([actor], drawn)) === actor
  }

  /** Replaces this tab's actor by one that was just drawn. */
  use(drawn: ActorId): Promise<ActorId> {
    return this.#inOrder(() => this.#use(drawn))
  }

  async #use(drawn: ActorId): Promise<ActorId> {
    this.release()
    this.#held = { actor: drawn, release: await this.#locks.hold(`actor/${drawn}`) }
    return drawn
  }

  #inOrder(run: () => Promise<ActorId>): Promise<ActorId> {
    const done = this.#last.then(run)
    this.#last = done.catch(() => {
      // The caller gets the error from `done`.
    })
    return done
  }

  release(): void {
    this.#held?.release()
    this.#held = undefined
  }
}
