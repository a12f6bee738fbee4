import { CausalContext } from '../causality/causal-context.ts'
import type { Reader } from '../codec/reader.ts'
import * as limits from '../limits.ts'
import { type Decoder, type Encoder, type Frame, reusedActor } from './codec.ts'
import type { Container } from './container.ts'
import type { Apply, StandaloneCodec } from './contract.ts'
import { deferDeletion } from './lists/early-deletions.ts'
import * as $ from './members.ts'
import { SELF, type Site } from './site.ts'
import { PlainCodec } from './standalone.ts'

class CausalCodec extends PlainCodec {
  protected override [$.writeContext]({ site, table, writer }: Encoder, whole: boolean): void {
    const own = site.last >= site.first ? [site.first, site.last] : []
    for (const actor of table) {
      const runs = whole ? contextOf(site).runs(actor) : actor === SELF ? own : []
      writer.varint(runs.length / 2)
      let end = 0
      for (let i = 0; i < runs.length; i += 2) {
        const first = runs[i] as number
        const last = runs[i + 1] as number
        writer.varint(first - end - 1)
        writer.varint(last - first)
        end = last + 1
      }
    }
  }

  protected override [$.readFrame](site: Site, actors: readonly number[], reader: Reader, whole: boolean): Frame {
    const context = readContext(reader, actors)
    return {
      actors,
      context: whole ? context : undefined,
      claim: context,
      ownLast: site.resuming ? lastOwn(context) : site.last,
    }
  }

  protected override [$.applyRead]({ claim, ownLast, reader, site }: Decoder, apply: Apply): void {
    const context = claim as CausalContext
    if (lastOwn(context) > ownLast) reusedActor()
    if (site.resuming && context.runs(SELF).length > 2) reader.invalid('value out of range')
    site.deferDeletion = deferDeletion
    apply()
    contextOf(site).join(context)
  }
}

/** A value begins with its own dots, which have no gaps. */
function contextOf(site: Site): CausalContext {
  if (site.context && 'runs' in site.context) return site.context as CausalContext
  const context = new CausalContext()
  context.advance(SELF, site.context?.prefix(SELF) ?? 0)
  site.context = context
  return context
}

/** The last counter of the local actor. */
function lastOwn(context: CausalContext): number {
  return context.runs(SELF).at(-1) ?? 0
}

function readContext(reader: Reader, actors: readonly number[]): CausalContext {
  const context = new CausalContext()
  for (const actor of actors) {
    const count = reader.count(2)
    let end = 0
    for (let i = 0; i < count; i += 1) {
      const first = end + 1 + reader.varint(limits.dotCounterMax)
      const last = first + reader.varint(limits.dotCounterMax)
      if (last > limits.dotCounterMax) reader.invalid('value out of range')
      context.add(actor, first, last)
      end = last + 1
    }
  }
  return context
}

export const causalCodec: StandaloneCodec = /* @__PURE__ */ new CausalCodec()

/** Gives a class of `containers/` its codec, and returns that same class. */
export function withCodec<T extends { readonly prototype: Container }>(Type: T): T {
  Type.prototype[$.codec] = () => causalCodec
  return Type
}
