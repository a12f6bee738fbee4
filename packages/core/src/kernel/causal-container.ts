/** Base class of types that merge by causality. Counters and grow-only sets need no causal context. */
import type { Actor } from '../causality/actor.ts'
import { DotPrefixes } from '../causality/dot-prefixes.ts'
import { Container, type Place } from './container.ts'
import * as $ from './members.ts'

export abstract class CausalContainer extends Container {
  constructor(at: Actor | Place) {
    super(at)
    this[$.place].site.context ??= new DotPrefixes()
  }

  /** @internal */
  override [$.refersTo](actor: number): boolean {
    const { context, derived, mentioned } = this[$.place].site
    return context?.isEmpty(actor) === false || derived?.has(actor) || (mentioned.has(actor) && this[$.mentions](actor))
  }
}
