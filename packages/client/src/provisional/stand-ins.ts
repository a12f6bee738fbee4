/** Replaces lost provisional changes by stand-ins, on which the own edits behind them can rest. */
import type { FieldSpecs } from '@joinery/core'
import { standIns } from '@joinery/core/internal/stand-ins'
import type { LocalCopy } from '../local/local-copy.ts'
import { type LocalChange, localChange } from '../local/pending-changes.ts'
import type { Content } from './content.ts'

interface Replacement<S extends FieldSpecs> {
  /** Pending changes, in order. */
  readonly changes: readonly LocalChange[]
  readonly lost: ReadonlySet<LocalChange>
  /** The document before `changes`. */
  readonly base: readonly Uint8Array[]
  readonly content: Content<S> | undefined
}

/** Returns the new pending changes, all unwritten, or undefined if the own ones cannot stay. */
export function withStandIns<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  { changes, lost, base, content }: Replacement<S>,
): LocalChange[] | undefined {
  const own = new Set(copy.own)
  const first = changes.find((change) => lost.has(change))
  const behind = changes
    .slice(first ? changes.indexOf(first) : Infinity)
    .filter((each) => lost.has(each) || own.has(each))
  const unsaved = behind.map((change) => ({ bytes: change.bytes, isLost: lost.has(change) }))
  const inner = content ? content.standIn({ changes: unsaved, draft: copy.load(base, copy.drawActor()), standIns }) : []
  if (inner === undefined) return undefined
  const made = new Map(standIns(copy.state.doc, unsaved, copy.drawActor().id).map((each, i) => [behind[i], each]))
  return changes.flatMap((change) => {
    const before = [...(change === first ? inner : []), ...(made.get(change) ?? [])]
    const kept: LocalChange[] = lost.has(change) ? [] : [{ ...change, state: 'made' }]
    return [...before.map((bytes) => localChange(bytes, change.order, 'made')), ...kept]
  })
}
