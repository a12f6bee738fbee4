/** Discards refused edits. */

import type { FieldSpecs } from '@joinery/core'
import { explain } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import type { SessionRefusal } from '@joinery/sync'
import type { ReplicaParts } from '../document/replica-hooks.ts'
import { editIdOf, splitSeed } from '../local/pending-changes.ts'
import { readStashed, type StashedEdit } from '../local/records.ts'
import type { RebuiltState } from '../local/replica-state.ts'
import type { Discarded } from '../local/storage-provider.ts'
import { storedState } from '../refusals/rebuild.ts'
import type { StashedEdits } from '../refusals/stashed-edits.ts'
import { withoutEdit } from './settle-edit.ts'

/** @param which defaults to all stashed edits and the first refused pending one. */
export async function discard<S extends FieldSpecs>(refused: ReplicaParts<S>, which?: Discarded): Promise<void> {
  const { copy, stashed, subscription, onStatus } = refused
  if (typeof which === 'object') return void (await subscription.replace(storedState(copy)))
  const { refusal } = copy.state
  const id = which === 'all' ? undefined : which
  const index = placeOf(refused, id)
  const isWaiting = refusal && copy.state.pending[0] && index >= 0
  const rebuilt = isWaiting && tryWithout(refused, index, which)
  const removed = removeStashed(stashed, id)
  if (id !== undefined && !removed[0] && !isWaiting)
    refuse('CLIENT_ARGUMENT', explain(`no refused edit has the id "${id}"`))
  const replaced = isWaiting && subscription.replace(rebuilt || stashOthers(refused, index, refusal))
  onStatus()
  const [isWritten] = await Promise.all([replaced, removed[0] && unstash(refused, removed)])
  // Another tab has made an edit at the same moment, which the next attempt takes into account.
  if (isWaiting && !isWritten && copy.state.refusal === refusal) await discard(refused, which)
}

/** Removes one or all stashed edits from memory. Returns them. */
export function removeStashed<S extends FieldSpecs>(stashed: StashedEdits<S>, id?: string): readonly StashedEdit[] {
  const before = stashed.edits
  stashed.resume(before.filter((edit) => (id ?? edit.id) !== edit.id))
  return before.filter((edit) => (id ?? edit.id) === edit.id)
}

/** Removes stashed edits from the storage. */
function unstash<S extends FieldSpecs>(
  { copy }: ReplicaParts<S>,
  edits: readonly StashedEdit[],
): Promise<void> | undefined {
  const ids = new Set(edits.map(({ id }) => id))
  const apply = (all: readonly StashedEdit[]) => all.filter(({ id }) => !ids.has(id))
  return copy.log?.changeStashed({
    apply,
    async write({ store, stashedPrefix }) {
      for (const { name, value } of await store.values(stashedPrefix)) {
        const kept = apply(readStashed(value))
        await store.setValue(name, kept[0] && JSON.stringify(kept))
      }
    },
  })
}

function tryWithout<S extends FieldSpecs>(
  { copy }: ReplicaParts<S>,
  index: number,
  id: string | undefined,
): RebuiltState<S> | undefined {
  // If the document itself is refused, so are all its edits.
  const isWhole = !copy.state.remote?.followable || copy.access?.role === 'none'
  if (id === 'all' || (id === undefined && isWhole)) return storedState(copy)
  return withoutEdit(copy, index)
}

function stashOthers<S extends FieldSpecs>(
  { copy, stashed }: ReplicaParts<S>,
  index: number,
  refusal: SessionRefusal,
): RebuiltState<S> {
  const edit = splitSeed(copy.state.pending)[1][index]
  const dropped = edit && editIdOf(edit)
  const edits = stashed.take(refusal)
  removeStashed(stashed, dropped)
  return { ...storedState(copy), stashed: edits.filter((edit) => edit.id !== dropped) }
}

/** Returns the index of a pending edit, by default the first, or -1 if there is none with this id. */
export function placeOf<S extends FieldSpecs>({ copy }: Pick<ReplicaParts<S>, 'copy'>, id?: string): number {
  const [, edits] = splitSeed(copy.state.pending)
  // A refused seed, or stand-ins without edits, go with the first place.
  if (id === undefined)
    return Math.max(
      0,
      edits.findIndex((edit) => copy.isEdit(edit)),
    )
  return edits.findIndex((edit) => editIdOf(edit) === id)
}
