/**
 * Disable-wins flag: a boolean in which disabling wins over a concurrent enabling (Baquero, Almeida et al. 2016).
 *
 * Use it for access, consent or safety switches, where one "no" is enough. Space: one entry per concurrent write. See
 * `EnableWinsFlag` for the opposite rule.
 */
import type { Actor } from '../causality/actor.ts'
import * as $ from '../kernel/members.ts'
import { Flag } from '../kernel/registers/flag.ts'
import { withoutFallbacks } from '../kernel/registers/writes.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import * as tags from './tag-numbers.ts'

/** A boolean that ends up false if one replica disables it while another enables it. */
export class DisableWinsFlag extends Flag {
  /** @internal */
  readonly [$.tag]: number = tags.dwflag

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode(bytes: Uint8Array, actor: Actor): DisableWinsFlag {
    return loadEncoded(new DisableWinsFlag(actor), bytes)
  }

  /** True if all concurrent writes enabled the flag. False if it has never been set. */
  get value(): boolean {
    const writes = withoutFallbacks(this.state.live())
    return writes.length > 0 && writes.every((write) => write.value === true)
  }
}
