/**
 * A list element that was deleted in format 1 is restored as a copy, but concurrent edits target the original. This
 * module forwards them to the copy, whatever the format of the edits and of the undo. Exactly one replica may do so, or
 * text and counter edits would be duplicated.
 */
import { isReservedActor } from '../../causality/reserved-actors.ts'
import { counterpart } from '../../document/address.ts'
import type { BareDoc } from '../../document/bare-doc.ts'
import { openChange } from '../../document/change.ts'
import { PAST_ACTOR } from '../../document/history.ts'
import type { Container } from '../../kernel/container.ts'
import { blockFormat } from '../../kernel/frame.ts'
import { assignElement, type Content } from '../../kernel/lists/assign.ts'
import { findElementId, formatElementId } from '../../kernel/lists/element-id.ts'
import * as $ from '../../kernel/members.ts'
import type { Merging, Target } from '../../kernel/repetition.ts'
import { RepeatedEdits } from '../../repeat/edits.ts'
import { anchoring } from '../../rich/copied-anchors.ts'
import type { Rga } from '../../types/rga.ts'
import { ListHistory, type Log, type Missed } from './list-history.ts'
import { newMerging } from './merging.ts'
import { Branch, containersOf, Replay, typesOfDoc, type Work } from './replay.ts'
import { listName } from './watch.ts'

/** The maximum number of elements per change. Bounds the size of the change and the time between yields. */
const BATCH = 500

export interface ForwardOptions extends Omit<Log, 'pastOf'> {
  /** The encoded document before `changes`. Edits to elements already deleted at that point cannot be forwarded. */
  readonly parts: readonly Uint8Array[]
  readonly changes: readonly Uint8Array[]
  readonly onChange: (change: Uint8Array) => void
  /** Called for each element whose edits could not be fully forwarded. */
  readonly onError: (error: unknown) => void
}

export interface Forwarded {
  /** The `listName` of each list in which the changes restore elements. */
  readonly restoredLists: ReadonlySet<string>
  /** Whether a deleted copy may lack edits. If so, run `forwardEdits` again whenever an element is restored. */
  readonly isWaiting: boolean
}

/** Seeds and migrations have format 1 too, but cannot be undone. */
export const isEditOfFormat1 = (change: Uint8Array): boolean =>
  blockFormat(change) === 1 && !isReservedActor(openChange(change).header.actor)

/**
 * Replays the changes once to find missing edits, and at least once more if there are any.
 * @param doc the document to write to. It must contain all the changes and have no undo manager.
 */
export function* forwardEdits(doc: BareDoc, options: ForwardOptions): Work<Forwarded> {
  const replay = new Replay(options.parts, options.changes, {
    actor: { ...doc.actor, id: PAST_ACTOR },
    types: typesOfDoc(doc),
  })
  const restored = [...(yield* recordHistories(replay, options))].filter(([, history]) => history.hasRestorations)
  const missed = restored.flatMap(([list, history]) => (isShown(list) ? history.missed() : []))
  const [earlier, later] = [new Branch(replay), new Branch(replay)]
  for (const batch of batchesOf(missed)) {
    const [{ after, isAuthors, upTo }] = batch as [Missed]
    const was = yield* earlier.moveTo(isAuthors ? replay.pastOf(after) : (change) => change <= after)
    const is = upTo === undefined ? undefined : yield* later.moveTo((change) => change <= upTo)
    write(batch, { was, is, to: doc }, options)
    yield
  }
  return {
    restoredLists: new Set(restored.map(([list]) => listName(list))),
    isWaiting: restored.some(([, history]) => history.waiting().length > 0),
  }
}

/** Groups elements that need the same document versions, ordered so that replay can mostly move forward. */
function batchesOf(missed: readonly Missed[]): Missed[][] {
  const compare = (a: Missed, b: Missed): number =>
    a.turn - b.turn || Number(a.isAuthors) - Number(b.isAuthors) || a.after - b.after || (a.upTo ?? 0) - (b.upTo ?? 0)
  const batches: Missed[][] = []
  for (const each of missed.toSorted(compare)) {
    const last = batches.at(-1)
    if (last !== undefined && last.length < BATCH && compare(last[0] as Missed, each) === 0) last.push(each)
    else batches.push([each])
  }
  return batches
}

function* recordHistories(replay: Replay, { firstNew, isForwarded }: ForwardOptions): Work<Map<Rga, ListHistory>> {
  const log: Log = { firstNew, isForwarded, pastOf: (change) => replay.pastOf(change) }
  const histories = new Map<Rga, ListHistory>()
  const historyOf = (list: Rga): ListHistory => {
    if (!histories.has(list)) histories.set(list, new ListHistory(list, log))
    return histories.get(list) as ListHistory
  }
  let index = 0
  const doc = replay.start({
    edited: (list, element) => historyOf(list).noteEdit(element, index),
    copied: (list, run) => historyOf(list).noteCopy(run, index),
    deleted: (list, ids, format) => historyOf(list).noteDeletion(ids, format),
  })
  for (const change of replay.changes) {
    if (index === firstNew) for (const history of histories.values()) history.noteEarlier()
    doc.apply(change)
    index += 1
    yield
  }
  return histories
}

function isShown(container: Container): boolean {
  const { parent } = container[$.place]
  return parent === undefined || (parent[$.showsChild](container) && isShown(parent))
}

/** `was` and `is` are the document before and after the edits (`is` defaults to the latest). `to` is the target. */
type Versions = { readonly was: BareDoc; readonly is: BareDoc | undefined; readonly to: BareDoc }

function write(batch: readonly Missed[], versions: Versions, { onChange, onError }: ForwardOptions): void {
  const { site } = (versions.to.find([]) as Container)[$.place]
  const merging = newMerging()
  const change = versions.to.change(() => {
    site.anchoring = anchoring
    for (const missed of batch) {
      try {
        forward(missed, versions, merging)
      } catch (error) {
        onError(error)
      }
    }
    // Reset state that only an undo manager needs.
    site.anchoring = undefined
    site.copies = undefined
  })
  if (change !== undefined) onChange(change)
}

type Element = Pick<Missed, 'list' | 'element'>

/** Returns the corresponding element in another version of the document, or undefined if it cannot be resolved. */
function elementIn(doc: BareDoc, { list, element }: Element): Element | undefined {
  const there = counterpart(list, doc) as Rga | undefined
  const id = there && findElementId(there[$.place].site, formatElementId(list[$.place].site, element))
  return there && id !== undefined ? { list: there, element: id } : undefined
}

function forward(missed: Missed, versions: Versions, merging: Merging): void {
  const [earlier, later, target] = [versions.was, versions.is, versions.to].map((doc) =>
    doc ? elementIn(doc, missed) : missed,
  )
  const index = target?.list[$.shownNow](target.element)
  if (earlier === undefined || later === undefined || target === undefined || index === undefined) return
  if (missed.isAssignment) {
    const at = earlier.list[$.shownAt](earlier.element)
    const [content] = at === undefined ? [] : (earlier.list[$.copyContent](at, 1) as unknown as Content[])
    if (content !== undefined) assignElement(target.list, index, content)
    return
  }
  const [was, is] = [earlier, later].map(({ list, element }) => containersOf(list).get(element) as Target | undefined)
  const to = target.list[$.find](index) as Target | undefined
  if (is !== undefined && is[$.tag] === to?.[$.tag]) new RepeatedEdits({ anchoring, merging }).repeatIn(was, is, to)
}
