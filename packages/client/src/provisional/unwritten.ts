/** Saves the edits that this tab had not yet written when another tab removed provisional changes before them. */
import type { FieldSpecs } from '@joinery/core'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import { changesIn, withDependents } from './changes.ts'
import { compareChanges } from './compare.ts'
import type { Content } from './content.ts'
import { withStandIns } from './stand-ins.ts'

interface Unwritten<S extends FieldSpecs> {
  readonly provisional: readonly LocalChange[]
  readonly content: Content<S> | undefined
  readonly changes: readonly LocalChange[]
  /** The document that the other tab has stored. */
  readonly parts: readonly Uint8Array[]
}

/** The other tab's stand-ins serve only the edits that it knew. Returns undefined if it adds no others. */
export function unwrittenWithStandIns<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  { provisional, content, changes, parts }: Unwritten<S>,
): LocalChange[] | undefined {
  const { pending, doc } = copy.state
  const target = copy.load(parts, copy.drawActor())
  const unwritten = new Set(changes)
  const written = provisional.filter((change) => !unwritten.has(change))
  const missing = written.filter(({ actor, last }) => target.known(actor) < last)
  const lost = withDependents(provisional, [
    ...missing,
    ...compareChanges(written, parts.flatMap(changesIn)).contradicted,
  ])
  if (lost.size === 0 || target.incarnation !== doc.incarnation) return undefined
  const concerned = pending.filter((change) => lost.has(change) || unwritten.has(change))
  return withStandIns(copy, { changes: concerned, lost, base: parts, content })
}
