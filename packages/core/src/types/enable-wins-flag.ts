/**
 * Enable-wins flag: a boolean where an enable wins over a concurrent disable (Baquero, Almeida et al. 2016).
 *
 * The flag stays on until a replica that has seen every "on" switches it off. Space: one entry per concurrent write.
 * See `DisableWinsFlag` for the opposite rule.
 */
import type { Actor } from '../causality/actor.ts'
import * as $ from '../kernel/members.ts'
import { Flag } from '../kernel/registers/flag.ts'
import { withoutFallbacks } from '../kernel/registers/writes.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** A boolean that ends up true if one replica enables it while another disables it. */
export class EnableWinsFlag extends Flag {
  /** @internal */
  readonly [$.tag]: number = tags.ewflag

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode(bytes: Uint8Array, actor: Actor): EnableWinsFlag {
    return loadEncoded(new EnableWinsFlag(actor), bytes)
  }

  /** True if any concurrent write enabled the flag. False if it has never been set. */
  get value(): boolean {
    const writes = withoutFallbacks(this.state.live())
    return writes.some((write) => write.value === true)
  }
}
