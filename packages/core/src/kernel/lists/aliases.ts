/**
 * Aliases map former element ids to new ones after undo has copied a whole list along with its enclosing element. The
 * copy is a different list without the former ids, so it cannot mark them as `restored.ts` does. Instead it records two
 * moves to consecutive slots that are never created. Example: `b7 b8 b9` replace `a1 a2 a3`.
 *
 *     slot b10   element a1   time 0
 *     slot b11   element b7   time 3: the number of ids
 *
 * Library versions without aliases keep them as moves that have not taken effect. Aliases are only used to look up ids,
 * so those versions show the same content.
 */

import { dotActor, dotCounter } from '../../causality/dot.ts'
import type { JsonValue } from '../../codec/json.ts'
import * as $ from '../members.ts'
import { isPending, knows } from '../seen.ts'
import { findElementId, formatElementId } from './element-id.ts'
import { Movable } from './movable.ts'
import { ALIAS_IDS_MAX } from './moves.ts'
import { copySequence, pasteSequence } from './sequence-undo.ts'

/** Extra data in a copied list, so that element ids from earlier copies still resolve. */
type Aliases = { readonly aliases?: readonly (readonly [first: string, copy: string, count: number])[] }

export abstract class Aliased extends Movable {
  #has(id: number): boolean {
    return this[$.sequence].has(dotActor(id), dotCounter(id))
  }

  /** Resolves a current or former id to its element, or to the latest copy that replaces it. @internal */
  protected [$.named](id: number): number {
    const { aliases, size } = this[$.moves]
    let at: number | undefined = id
    // Bound the loop, because malicious aliases may form a cycle.
    for (let left = size; left > 0 && at && !this.#has(at); left -= 1) at = aliases?.get(at)
    return this[$.standIn](at ?? id)
  }

  /** Returns the index of the element with a current or former id. @internal */
  protected [$.namedAt](id: string): number | undefined {
    const element = findElementId(this[$.place].site, id)
    return element && this[$.shownAt](this[$.named](element))
  }

  /** @internal */
  protected override [$.known](id: string): number {
    const element = this[$.named](findElementId(this[$.place].site, id) ?? 0)
    return this.#has(element) ? element : super[$.known](id)
  }

  /** @internal */
  protected override [$.isCopy](first: number | undefined, copy: number, size: number): void {
    super[$.isCopy](first, copy, size)
    this.#alias(first, copy, size)
  }

  #alias(first: number | undefined, copy: number | undefined, size: number): void {
    if (!first || !copy || this.#has(first) || this[$.moves].aliases?.get(first) === copy) return
    const { site } = this[$.place]
    // Skip moves that replicas would reject: stored undo steps and malicious aliases can refer to unknown ids.
    const mayBeMoved = (id: number) => !this[$.moves].at(id) && (knows(site, id) || isPending(site, id))
    this[$.touch]()
    for (let at = 0; at < size; at += ALIAS_IDS_MAX) {
      if (![first + at, copy + at].every(mayBeMoved)) continue
      const slot = site.dots(2)
      this[$.addMove]({ slot, element: first + at, time: 0 })
      this[$.addMove]({ slot: slot + 1, element: copy + at, time: size - at })
    }
  }

  /** @internal */
  override [$.copy](): JsonValue {
    const { site } = this[$.place]
    const { copies, dropped } = this[$.restored]
    const aliases = [this[$.moves].aliases, copies, dropped]
      .flatMap((links) => links?.runs() ?? [])
      .map(({ first, copy, count }) => [formatElementId(site, first), formatElementId(site, copy), count])
    return { ...(copySequence(this) as object), ...(aliases.length > 0 && { aliases }) }
  }

  /** @internal */
  override [$.paste](copied: JsonValue): void {
    const { site } = this[$.place]
    for (const [first, copy, count] of (copied as Aliases).aliases ?? []) {
      this.#alias(findElementId(site, first), findElementId(site, copy), count)
    }
    pasteSequence(this, copied)
  }
}
