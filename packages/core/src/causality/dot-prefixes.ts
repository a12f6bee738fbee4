import { dotActor, dotCounter } from './dot.ts'

/**
 * A set of known dots without gaps: the highest counter of each actor, by its `ActorTable` index. That suffices for a
 * document, which applies changes in causal order.
 */
export class DotPrefixes {
  readonly #prefix: number[] = []

  /** Returns the highest counter up to which all dots of an actor are known. */
  prefix(actor: number): number {
    return this.#prefix[actor] ?? 0
  }

  /** An exclusive upper bound on the indices of the actors in this context. */
  get actorCount(): number {
    return this.#prefix.length
  }

  /** Returns whether no dot of the actor is known. */
  isEmpty(actor: number): boolean {
    return this.prefix(actor) === 0
  }

  /** Returns whether a packed dot is known. */
  has(dot: number): boolean {
    return this.covers(dot, 1)
  }

  /** Whether all `count` consecutive dots starting at `dot` are known. */
  covers(dot: number, count: number): boolean {
    return dotCounter(dot) + count - 1 <= (this.#prefix[dotActor(dot)] ?? 0)
  }

  /** Marks all of an actor's dots up to `counter` as known. Used for dots that are added in order. */
  advance(actor: number, counter: number): void {
    while (this.#prefix.length <= actor) this.#prefix.push(0)
    if (counter > (this.#prefix[actor] as number)) this.#prefix[actor] = counter
  }

  /** Forgets all dots. */
  clear(): void {
    this.#prefix.length = 0
  }
}
