/**
 * Undo restores a deleted element of a list as a copy, and concurrent edits name the original. This repeats them in the
 * copy. Exactly one replica may do so, since texts and counters would otherwise have them twice.
 */
import type { Actor } from '../causality/actor.ts'
import { counterpart } from '../document/address.ts'
import { Doc } from '../document/full-doc.ts'
import { PAST_ACTOR } from '../document/history.ts'
import { assignElement, type Content } from '../kernel/assign.ts'
import type { Container } from '../kernel/container.ts'
import { findElementId, formatElementId } from '../kernel/element-id.ts'
import * as $ from '../kernel/members.ts'
import { RepeatedEdits } from '../repeat/edits.ts'
import type { Merging, Target } from '../repeat/target.ts'
import { anchoring } from '../rich/copied-anchors.ts'
import type { Rga } from '../types/rga.ts'
import { ListHistory, type Log, type Missed } from './list-history.ts'
import { type MatchTexts, mergingBy } from './merging.ts'
import { containersOf, Replay } from './replay.ts'
import { listName } from './watch.ts'

export interface ForwardOptions extends Omit<Log, 'pastOf'> {
  /** The document before the first change. What was deleted by then is out of reach. */
  readonly parts: readonly Uint8Array[]
  readonly changes: readonly Uint8Array[]
  readonly actor: Actor
  readonly matchTexts: MatchTexts
  /** Called for each element whose edits could not be repeated in full. */
  readonly onError: (error: unknown) => void
}

export interface Forwarded {
  readonly change: Uint8Array | undefined
  /** The `listName` of each list in which these changes restore elements. */
  readonly restoredLists: ReadonlySet<string>
  /** Whether edits may be missing from a copy that is deleted, so that any restoration needs another call. */
  readonly isWaiting: boolean
}

/** Replays the changes once to find missing edits, and at least twice more if there are any. */
export function forwardEdits(options: ForwardOptions): Forwarded {
  const { parts, changes, actor, onError } = options
  const replay = new Replay(parts, changes, { ...actor, id: PAST_ACTOR })
  const restored = [...recordHistories(replay, options)].filter(([, history]) => history.hasRestorations)
  const restoredLists = new Set(restored.map(([list]) => listName(list)))
  const isWaiting = restored.some(([, history]) => history.waiting().length > 0)
  const missed = restored.flatMap(([list, history]) => (isShown(list) ? history.missed() : []))
  if (missed.length === 0) return { change: undefined, restoredLists, isWaiting }

  const doc = Doc.load([...parts, ...changes], { actor })
  const { site } = (doc.find([]) as Container)[$.place]
  site.anchoring = anchoring
  const merging = mergingBy(options.matchTexts)
  const change = doc.change(() => {
    for (const each of missed.sort(byTurn)) {
      try {
        const past = each.after === undefined ? undefined : replay.pastOf(each.after)
        const earlier = replay.branchWith((index) => past?.has(index) ?? index < options.firstNew)
        forward(each, elementIn(earlier, each), elementIn(doc, each), merging)
      } catch (error) {
        onError(error)
      }
    }
  })
  return { change, restoredLists, isWaiting }
}

/** Later edits of an original build on those that were forwarded. Each version of an author continues the one before. */
const byTurn = (a: Missed, b: Missed): number =>
  Number(!a.hasForwarded) - Number(!b.hasForwarded) || (a.after ?? -1) - (b.after ?? -1)

function recordHistories(replay: Replay, { firstNew, isForwarded }: ForwardOptions): Map<Rga, ListHistory> {
  const log: Log = { firstNew, isForwarded, pastOf: (change) => replay.pastOf(change) }
  const histories = new Map<Rga, ListHistory>()
  const historyOf = (list: Rga): ListHistory => {
    if (!histories.has(list)) histories.set(list, new ListHistory(list, log))
    return histories.get(list) as ListHistory
  }
  let change = 0
  const takes = (index: number): boolean => {
    if (index === firstNew) for (const history of histories.values()) history.noteEarlier()
    change = index
    return true
  }
  replay.documentWith(takes, {
    edited: (list, element) => historyOf(list).noteEdit(element, change),
    copied: (list, run) => historyOf(list).noteCopy(run, change),
  })
  return histories
}

function isShown(container: Container): boolean {
  const { parent } = container[$.place]
  return parent === undefined || (parent[$.showsChild](container) && isShown(parent))
}

type Element = Pick<Missed, 'list' | 'element'>

/** The same element in another version of the document. */
function elementIn(doc: Doc, { list, element }: Element): Element | undefined {
  const there = counterpart(list, doc) as Rga | undefined
  const id = there && findElementId(there[$.place].site, formatElementId(list[$.place].site, element))
  return there && id !== undefined ? { list: there, element: id } : undefined
}

function forward(missed: Missed, earlier: Element | undefined, target: Element | undefined, merging: Merging): void {
  const index = target?.list[$.shownNow](target.element)
  if (earlier === undefined || target === undefined || index === undefined) return
  if (missed.isAssignment) {
    const at = earlier.list[$.shownAt](earlier.element)
    const [content] = at === undefined ? [] : (earlier.list[$.copyContent](at, 1) as unknown as Content[])
    if (content !== undefined) assignElement(target.list, index, content)
    return
  }
  const [was, is] = [earlier, missed].map(({ list, element }) => containersOf(list).get(element) as Target | undefined)
  const to = target.list[$.find](index) as Target | undefined
  if (is !== undefined && is[$.tag] === to?.[$.tag]) new RepeatedEdits({ anchoring, merging }).repeatIn(was, is, to)
}
