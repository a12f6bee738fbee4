/** Format 2 appends an extension to the format 1 body of a list, text or map. It never begins with a zero. */
import type { JsonValue } from '../codec/json.ts'
import type { Container, Decoder, Encoder, Place } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { hasExtension } from '../kernel/parts.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Rga } from '../types/rga.ts'

export const known: unique symbol = Symbol.for('joinery.knownExtension')
export const extension: unique symbol = Symbol.for('joinery.extension')

export interface Extended<E> {
  /** Undefined until the first deletion in format 2. */
  [known]: E | undefined
  [extension](): E
}

/** Gives a container the state of its extension, which is created on first use. */
export function withExtension<C extends Container, E extends { writePending(out: Encoder): void }>(
  Base: abstract new (place: Place) => C,
  create: (container: C) => E,
): new (
  place: Place,
) => C & Extended<E> {
  // V8 does not cache `super[symbol]`, and this runs on every key.
  const writeBody = (Base.prototype as C)[$.writePending]
  // TypeScript cannot extend a type parameter, so any concrete container stands in for it.
  return class extends (Base as unknown as typeof Rga) implements Extended<E> {
    [known]: E | undefined;

    [extension](): E {
      this[known] ??= create(this as unknown as C)
      return this[known]
    }

    override [$.clear](): void {
      super[$.clear]()
      this[known] = undefined
    }

    override [$.writePending](out: Encoder): void {
      writeBody.call(this, out)
      this[known]?.writePending(out)
    }
  } as never
}

/**
 * Makes a list or map skip its extension where it reads a body without creating a container.
 * @param affectsValue reads an extension, and tells whether the body alone may show a wrong value.
 */
export function skippingExtension<T extends typeof Rga | typeof OrMap>(
  Base: T,
  affectsValue?: (input: Decoder) => boolean,
): T {
  return class extends (Base as typeof Rga) {
    override [$.pass](input: Decoder): boolean {
      const passes = super[$.pass](input)
      if (hasExtension(input)) input.reader.at = input.partEnd
      return passes
    }

    override [$.jsonIn](input: Decoder): JsonValue | undefined {
      const json = super[$.jsonIn](input)
      if (!hasExtension(input)) return json
      const isAffected = affectsValue?.(input)
      input.reader.at = input.partEnd
      return isAffected ? undefined : json
    }
  } as unknown as T
}
