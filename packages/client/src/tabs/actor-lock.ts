/** Locks the actor that this tab writes under: no other tab may use it at the same time. */
import type { ActorId } from '@joinery/core'
import type { TabLocks } from './tab-locks.ts'

export class ActorLock {
  readonly #locks: TabLocks
  #held: { readonly actor: ActorId; readonly release: () => void } | undefined
  /** Serializes lock requests. Each request resolves to the actor that this tab must use next. */
  #last: Promise<unknown> = Promise.resolve()

  constructor(locks: TabLocks) {
    this.#locks = locks
  }

  get actor(): ActorId | undefined {
    return this.#held?.actor
  }

  /**
   * Locks the first of `actors` that no open tab uses, or else the new random actor `drawn`. Reusing actors keeps
   * version vectors short. A tab that already has an actor keeps it.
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

  /** Locks `actor` if no open tab uses it, otherwise the fallback `drawn`. Returns whether it got `actor`. */
  async claim(actor: ActorId, drawn: ActorId): Promise<boolean> {
    return (await this.take([actor], drawn)) === actor
  }

  /** Replaces this tab's actor with a newly generated one. */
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
      // Ignore the error here: `done` is returned to the caller.
    })
    return done
  }

  release(): void {
    this.#held?.release()
    this.#held = undefined
  }
}
