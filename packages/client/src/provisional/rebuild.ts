/** Builds a document's state without provisional changes that the server will not store. */
import { CoreError, type FieldSpecs, VersionVector } from '@joinery/core'
import type { ReplicaParts } from '../document/replica-hooks.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import { baseOf, type RebuiltState } from '../local/replica-state.ts'
import { emptyState } from '../refusals/rebuild.ts'
import { bytesOf, reachOf, withDependents } from './changes.ts'
import type { Content } from './content.ts'
import type { Journal } from './journal.ts'
import { withStandIns } from './stand-ins.ts'

export interface Removal {
  readonly lost: readonly LocalChange[]
  /** An update from the server that the new state includes. */
  readonly update?: Uint8Array
}

const UNSTORED = {
  code: 'missing_dependencies',
  message: "depends on another device's change that the server has not stored",
} as const

/** If the journal cannot be loaded without the changes, stashes all own edits and starts again from the server. */
export function stateWithout<S extends FieldSpecs>(
  { copy, stashed }: ReplicaParts<S>,
  journal: Journal<S>,
  removal: Removal,
  content: Content<S> | undefined,
): RebuiltState<S> {
  try {
    const rebuilt = rebuild(copy, journal, removal, content)
    if (rebuilt) return rebuilt
  } catch (error) {
    if (!(error instanceof CoreError)) throw error
  }
  return { ...emptyState(copy), stashed: content?.stash(copy.own) ?? stashed.describe(UNSTORED) }
}

function rebuild<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  journal: Journal<S>,
  removal: Removal,
  content: Content<S> | undefined,
): RebuiltState<S> | undefined {
  const { state } = copy
  const { update } = removal
  const own = new Set(copy.own)
  const reach = update ? reachOf(update) : new VersionVector()
  const isUnstored = ({ actor, first }: LocalChange): boolean => first > reach.get(actor)
  const lost = withDependents(
    state.pending.filter((change) => !own.has(change)),
    removal.lost,
  )
  const stored = [...journal.without(state.pending), ...(update ? [new Uint8Array(update)] : [])]
  const changes = state.pending.filter((change) => lost.has(change) || isUnstored(change))
  const pending = withStandIns(copy, { changes, lost, base: stored, content })
  if (pending === undefined) return undefined

  const actor = copy.drawActor(state.actor.id)
  const doc = copy.load([...stored, ...bytesOf(pending)], actor)
  const hasLost = [...lost].some((change) => isUnstored(change) && doc.known(change.actor) >= change.first)
  if (hasLost || pending.some(({ actor, last }) => doc.known(actor) < last)) return undefined
  return { doc, actor, pending, base: baseOf({ doc, pending }) ?? stored, position: (state.remote ?? state).position }
}
