/** Computes the containers to store for edited leaves, including stored ones that the editor cannot show. */

import type { Block, Wrapper } from '@joinery/core'
import { difference } from '@joinery/core/internal'
import type { Leaf, Located } from '../layout/leaves.ts'
import { shows } from '../names/equivalents.ts'
import { mergeHead } from './merge.ts'
import type { Origins } from './origins.ts'
import { headOf } from './stored-form.ts'

/** A stored container, and the node that shows it, if any. */
export interface Link {
  readonly stored: Wrapper
  readonly shown: Located | undefined
}

/** The containers of a block, the outermost first. */
export function chainOf({ parents }: Leaf, { inside }: Block): Link[] {
  let next = 0
  return inside.map((stored) => {
    const depth = parents.findIndex(({ node }, at) => at >= next && shows(node, stored))
    if (depth >= 0) next = depth + 1
    return { stored, shown: parents[depth] }
  })
}

const isHidden = ({ shown }: Link): boolean => shown === undefined

export class Containers {
  readonly #origins: Origins
  /** The stored container for each editor node from before the edit. */
  readonly #stored = new Map<Located | undefined, Wrapper>()
  /** Pre-edit nodes that contain stored blocks, rather than only unstored placeholder blocks. */
  readonly #used = new Set<Located | undefined>()
  /** The computed containers, keyed by their ref and their parent. */
  readonly #wanted = new Map<unknown, Map<Wrapper | undefined, Wrapper>>()

  constructor(origins: Origins, chains: ReadonlyMap<Leaf, readonly Link[]>) {
    this.#origins = origins
    for (const [{ parents }, chain] of chains) {
      for (const parent of parents) this.#used.add(parent)
      for (const { stored, shown } of chain) if (shown && !this.#stored.has(shown)) this.#stored.set(shown, stored)
    }
  }

  /**
   * Returns a new leaf's containers, copied from a neighbouring block. Stops at the innermost visible container of the
   * leaf. If both neighbours share a deeper container that the editor cannot show, copies the whole chain.
   */
  chainBetween({ parents }: Leaf, previous: readonly Link[] = [], next: readonly Link[] = []): readonly Link[] {
    const origins = parents.map((parent) => this.#origins.ofContainer(parent))
    const shared = (chain: readonly Link[]): number =>
      chain.findLastIndex(({ shown }) => shown !== undefined && origins.includes(shown)) + 1
    const chain = shared(next) > shared(previous) ? next : previous
    const common = difference(previous, next, (a, b) => a.stored.ref === b.stored.ref).start
    const isInHidden = chain.slice(shared(chain), common).some(isHidden)
    return isInHidden ? chain : chain.slice(0, shared(chain))
  }

  /** Returns the containers to store for a leaf. `chain` lists the containers of the block that the leaf replaces. */
  around({ parents }: Leaf, chain: readonly Link[]): Wrapper[] {
    const origins = parents.map((parent) => this.#origins.ofContainer(parent))
    const links = chain.filter((link) => isHidden(link) || origins.includes(link.shown))
    const inside: Wrapper[] = []
    const addHidden = (from: number): void => {
      for (const { stored, shown } of links.slice(from)) {
        if (shown !== undefined) return
        this.#add(inside, stored)
      }
    }
    addHidden(0)
    for (const [depth, parent] of parents.entries()) {
      const origin = origins[depth]
      const at = origin === undefined ? -1 : links.findIndex(({ shown }) => shown === origin)
      const stored = links[at]?.stored ?? this.#stored.get(origin)
      // If the block has containers that the editor cannot show, skip wrappers added only to satisfy the schema.
      if (stored === undefined && this.#used.has(origin) && chain.some(isHidden)) continue
      const head = stored && origin ? mergeHead(stored, origin.node, parent.node) : headOf(parent.node)
      this.#add(inside, { ...head, ref: stored?.ref ?? parent })
      if (at >= 0) addHidden(at + 1)
    }
    return inside
  }

  /** Appends a container to `inside`. A container has only one parent, so reusing it under another makes a copy. */
  #add(inside: Wrapper[], wrapper: Wrapper): void {
    const byParent = this.#wanted.get(wrapper.ref) ?? new Map<Wrapper | undefined, Wrapper>()
    const wanted = byParent.get(inside.at(-1)) ?? (byParent.size === 0 ? wrapper : { ...wrapper, ref: {} })
    this.#wanted.set(wrapper.ref, byParent.set(inside.at(-1), wanted))
    inside.push(wanted)
  }
}
