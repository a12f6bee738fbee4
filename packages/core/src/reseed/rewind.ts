/**
 * Shows a stored list or text as its seed wrote it: deleted parts return, and moved ones are at their first places.
 * Edits that are then repeated in it merge as concurrent ones do. No change records this, so the document must be a
 * scratch copy.
 */

import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { isSeedActor } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Container } from '../kernel/container.ts'
import { formatElementId } from '../kernel/lists/element-id.ts'
import { Nested } from '../kernel/lists/items.ts'
import type { Moves } from '../kernel/lists/moves.ts'
import type { Revocable } from '../kernel/lists/revocable.ts'
import * as $ from '../kernel/members.ts'
import { isSame, type Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import { type Order, showElements } from '../revocable/elements.ts'
import type { Content } from '../revocable/marks.ts'
import { hiddenRuns } from '../revocable/purging.ts'

/** The members used here, some of which are protected. Only lists have moves. */
interface Sequence extends Target {
  readonly [$.sequence]: Order['sequence']
  readonly [$.moves]: Moves
  [$.hide](actor: number, counter: number, count: number): void
  [$.insertContent](index: number, content: Content, offset: number, count: number): void
  [$.copiesChanged](): void
}

/** Returns the elements that a seed has created, in its order. Includes deleted ones. */
function seededIn(of: Sequence): number[] {
  const elements: number[] = []
  of[$.sequence].forEachRun((actor, counter, count) => {
    if (!isSeedActor(of[$.place].site.actors.id(actor))) return
    for (let i = 0; i < count; i += 1) elements.push(packDot(actor, counter + i))
  })
  return elements.filter((element) => !of[$.moves]?.at(element))
}

function show(of: Sequence, element: number, content: Content): void {
  const order = { sequence: of[$.sequence], moves: of[$.moves] }
  const { site } = of[$.place]
  const { observes } = site
  // A text would take this for typing, and write to the separators that the typist has seen beside it.
  site.observes = () => false
  try {
    of[$.insertContent](showElements(order, { first: element, count: 1, isShown: false }), content, 0, 1)
  } finally {
    site.observes = observes
  }
}

/** Returns the content of a shown element. */
function contentOf(of: Sequence, element: number): Content | undefined {
  const index = of[$.shownAt](element)
  if (index === undefined) return undefined
  if (of[$.tag] === tags.text) return of.slice(index, index + 1)
  const record = of[$.find](index)
  return [record ? new Nested(record[$.tag]) : (of.get(index) as JsonValue)]
}

function rewindList(list: Sequence, elements: readonly number[]): void {
  const [seeded, moves] = [new Set(elements), list[$.moves]]
  for (const { first, count, content } of hiddenRuns(list as Container as Revocable<Content>)) {
    for (let i = 0; content && i < count; i += 1)
      if (seeded.has(first + i)) show(list, first + i, content.slice(i, i + 1))
  }
  for (const element of elements) {
    const slot = moves?.slotOf(element) ?? element
    if (isSeedActor(list[$.place].site.actors.id(dotActor(slot)))) continue
    const content = contentOf(list, element)
    if (content) list[$.hide](dotActor(slot), dotCounter(slot), 1)
    moves?.settle({ slot: element, element, time: 0 })
    if (content) show(list, element, content)
  }
}

/**
 * Deleted characters and values are not stored, so they are taken from the own seed, if it has written this part alike.
 * Returns the ids of the own records whose counterparts have been purged.
 */
export function rewind(own: Target, stored: Target): Set<string> {
  const [source, target] = [own, stored] as [Sequence, Sequence]
  const [mine, theirs] = [seededIn(source), seededIn(target)]
  if (target[$.tag] === tags.rga) rewindList(target, theirs)
  const pairs = mine.map((element, i) => ({ element, other: theirs[i] as number, content: contentOf(source, element) }))
  const offset = dotCounter(theirs[0] ?? 0) - dotCounter(mine[0] ?? 0)
  const agrees = ({ element, other, content }: (typeof pairs)[number]): boolean =>
    dotCounter(other) - dotCounter(element) === offset && isSame(content, contentOf(target, other) ?? content)
  const purged = new Set<string>()
  if (mine.length !== theirs.length || !pairs.every(agrees)) return purged
  for (const { element, other, content } of pairs) {
    if (content === undefined || contentOf(target, other) !== undefined) continue
    if (content[0] instanceof Nested) purged.add(formatElementId(source[$.place].site, element))
    else show(target, other, content)
  }
  target[$.copiesChanged]()
  return purged
}
