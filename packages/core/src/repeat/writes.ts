/** Finds an edit's writes by their dots. A comparison of values misses a write of the value that was already there. */
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import type { SchemaDoc } from '../document/doc.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Register } from '../kernel/registers/register.ts'
import type { Writes } from '../kernel/repetition.ts'

export class WritesSince implements Writes {
  readonly #before: Pick<SchemaDoc, 'known'>

  /** @param before the document before the edit. */
  constructor(before: Pick<SchemaDoc, 'known'>) {
    this.#before = before
  }

  has(is: Container): boolean {
    // Only the winner counts, since the value of any other write is not the one that would be copied.
    if ('state' in is) return this.#isNew(is, (is as Register).state.dot)
    return this.#tagged(is).length > 0
  }

  added(is: Container): JsonValue[] {
    return this.#tagged(is).filter((elem) => elem !== undefined)
  }

  stamp(is: Container): { readonly timeMicros: number } {
    return { timeMicros: (is as Register).state.time }
  }

  /** Returns the set element of each new tag, or undefined for other tags. */
  #tagged(is: Container): (JsonValue | undefined)[] {
    const found: (JsonValue | undefined)[] = []
    is[$.visitTags]((dot, elem?: JsonValue) => this.#isNew(is, dot) && found.push(elem))
    return found
  }

  #isNew(is: Container, dot: number): boolean {
    return dotCounter(dot) > this.#before.known(is[$.place].site.actors.id(dotActor(dot)))
  }
}
