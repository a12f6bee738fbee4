/** Saves the edits that this tab had not yet written when another tab removed provisional changes before them. */
import { encodeBundle, type FieldSpecs, replicaOf } from '@joinery/core'
import type { LocalCopy } from '../local/local-copy.ts'
import { editIdOf, type LocalChange, localChange } from '../local/pending-changes.ts'
import { bytesOf, changesIn, withDependents } from './changes.ts'
import { compareChanges } from './compare.ts'
import type { Content } from './content.ts'
import type { Journal } from './journal.ts'
import { type Repeated, repeatEdits } from './repeat.ts'

interface Unwritten<S extends FieldSpecs> {
  readonly journal: Journal<S>
  readonly content: Content<S> | undefined
  readonly changes: readonly LocalChange[]
  /** The document that the other tab has stored. */
  readonly parts: readonly Uint8Array[]
}

/** Returns undefined if the edits are not behind a removed change, or cannot be repeated safely. */
export function repeatUnwritten<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  { journal, content, changes, parts }: Unwritten<S>,
): Repeated | undefined {
  const { pending, doc: before } = copy.state
  const own = new Set(copy.own)
  const target = copy.load(parts, copy.drawActor())
  const edits = changes.filter((edit) => own.has(edit) && target.known(edit.actor) < edit.first)
  const stored = parts.flatMap(changesIn)
  const provisional = pending.filter((change) => !own.has(change) && !changes.includes(change))
  const missing = provisional.filter(({ actor, last }) => target.known(actor) < last)
  const lost = [...missing, ...compareChanges(provisional, stored).contradicted]
  const isBehind = withDependents(pending, new Set(lost), own).some((change) => edits.includes(change))
  if (!isBehind || edits.some(({ state }) => state === 'sent') || target.incarnation !== before.incarnation)
    return undefined
  if (content) return content.carryOver(edits)

  // The other tab's repetition is made again in a draft, which shows the new ids of what the edits refer to.
  const removed = withDependents(pending, new Set([...lost, ...changes]), own)
  const written = removed
    .filter((edit) => own.has(edit) && !edits.includes(edit))
    .map((edit) => ({ ...edit, order: -1 }))
  const theirs = stored
    .map((bytes) => localChange(bytes, -1, 'written'))
    .filter(({ actor }) => before.known(actor) === 0 && replicaOf(actor) === replicaOf(before.actor.id))
  const start = journal.without(removed)
  const draft = copy.load(start, copy.drawActor(written[0] && theirs[0]?.actor))
  // The empty bundle keeps this tab's edits out of the other tab's last change.
  const history = [...journal.without(changes), encodeBundle([]), ...bytesOf(changes)]
  const drafts = repeatEdits(copy, history, [...written, ...edits], draft)
  const isTheirs = ({ last, timeMicros }: LocalChange, i: number) =>
    theirs[i]?.last === last && theirs[i].timeMicros === timeMicros
  const again = drafts.changes.filter(({ order }) => order < 0)
  if (!again.every(isTheirs)) return undefined
  const mine = drafts.changes.filter(({ order }) => order >= 0)
  // The other tab's later edits have the same ids as the drafts, which would pass for stored. They merge afterwards.
  const hasSameIds = mine.some(({ actor, first }) => target.known(actor) >= first)
  const isKept = (change: LocalChange) => removed.includes(change) || target.known(change.actor) >= change.last
  if (hasSameIds && !pending.every(isKept)) return undefined
  const base = hasSameIds ? copy.load([...start, ...bytesOf(again)], target.actor) : target
  const repeated = repeatEdits(copy, [...start, ...bytesOf(drafts.changes)], mine, base)
  const ids = new Set(edits.map(editIdOf))
  return repeated.stashed.length > 0
    ? undefined
    : { ...repeated, stashed: drafts.stashed.filter(({ id }) => ids.has(id)) }
}
