/** Encodes and merges the generations of a map, behind the format 1 body that its base class handles. */
import type { JsonValue } from '../codec/json.ts'
import { type Container, type Decoder, type Encoder, isOwn, type Place } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import * as $ from '../kernel/members.ts'
import type { KeyedWrites } from '../kernel/registers/keyed-writes.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Slot } from '../types/slots.ts'
import { hasExtension, skipExtension } from './extension.ts'

import { Generations } from './generations.ts'

export const known: unique symbol = Symbol.for('joinery.knownGenerations')
export const generations: unique symbol = Symbol.for('joinery.generations')

interface MarkedMap {
  /** Undefined until the first removal in format 2. */
  [known]: Generations | undefined
  [generations](): Generations
}

export function withGenerations(Base: typeof OrMap): new (place: Place) => OrMap & MarkedMap {
  return class extends Base {
    [known]: Generations | undefined;

    [generations](): Generations {
      this[known] ??= new Generations(this[$.place].site, this.plain.constructor as typeof KeyedWrites)
      return this[known]
    }

    override isBottom(): boolean {
      return super.isBottom() && this[known]?.isBottom() !== false
    }

    override [$.mentions](actor: number): boolean {
      return super[$.mentions](actor) || this[known]?.mentions(actor) === true
    }

    override [$.clear](): void {
      super[$.clear]()
      this[known] = undefined
    }

    override [$.writePending](out: Encoder): void {
      super[$.writePending](out)
      this[known]?.writePending(out)
    }

    protected override [$.writeContent](out: Encoder): void {
      super[$.writeContent](out)
      this[known]?.writeState(out)
    }

    override [$.pass](input: Decoder): boolean {
      return skipExtension(input, super[$.pass](input))
    }

    override [$.jsonIn](input: Decoder): JsonValue | undefined {
      return skipExtension(input, super[$.jsonIn](input))
    }

    protected override [$.readContent](input: Decoder): Apply {
      const apply = super[$.readContent](input)
      if (!hasExtension(input) && !(input.context && this[known])) return apply
      const join = this[generations]().read(input)
      return () => {
        const rescues = join().flatMap(({ key, tag }) => rescue(this.slots.get(key, tag)))
        apply()
        for (const step of rescues) step()
      }
    }
  }
}

/**
 * Saves a value that is about to be purged. If this user's undo still keeps its key present after that, the purge had
 * not seen the undo, and the returned step has the content written again.
 */
function rescue(slot: Slot | undefined): Apply[] {
  const value = slot?.child
  const isKept = (): boolean | undefined => slot?.state.live().some(({ dot }) => isOwn(value as Container, dot))
  if (value === undefined || !isKept()) return []
  const saved = value[$.copy]()
  return [() => isKept() && value[$.place].site.joint?.repairs.push(() => value[$.shows]() && value[$.paste](saved))]
}
