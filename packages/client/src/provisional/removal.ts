/** Takes provisional changes out of a replica, as soon as its content and its other tabs allow. */
import type { FieldSpecs } from '@joinery/core'
import { refusedError } from '../common/refused-error.ts'
import type { ReplicaParts } from '../document/replica-hooks.ts'
import type { RebuiltState } from '../local/replica-state.ts'
import { isOfNode } from '../local/unsent.ts'
import type { CarrierOptions } from './content.ts'
import type { Journal } from './journal.ts'
import { type Removal, stateWithout } from './rebuild.ts'

export interface Remover<S extends FieldSpecs> {
  readonly options: CarrierOptions<S>
  readonly parts: ReplicaParts<S>
  readonly isClosed: boolean
  journal(): Journal<S>
  /** Called before the replica enters the new state. */
  onRebuilt(state: RebuiltState<S>): void
}

export function removeProvisional<S extends FieldSpecs>(remover: Remover<S>, removal: Removal): void {
  const { content, context } = remover.options
  if (content || context.tabs) removeLater(remover, removal)
  else removeNow(remover, removal)
}

/** Ends the subscription first, so that nothing is refused or offered while the content or another tab is busy. */
function removeLater<S extends FieldSpecs>(remover: Remover<S>, { update, lost }: Removal): void {
  const { copy, subscription } = remover.parts
  const { content } = remover.options
  const { state, log, tabs } = copy
  const removal = { lost, ...(update && { update: new Uint8Array(update) }) }
  state.position = (state.remote ?? state).position
  subscription.leave()
  state.remote = undefined
  const remove = (): void => {
    if (remover.isClosed || state !== copy.state || state.remote !== undefined) return
    const pending = new Set(state.pending)
    // Another tab may have seen the server store them.
    if (lost.every((change) => pending.has(change))) removeNow(remover, removal)
    else subscription.begin(state)
  }
  const exclusively = (task: () => void): void => (log && tabs ? tabs.schedule(task) : task())
  if (content) content.prepare(remove, exclusively)
  else exclusively(remove)
}

function removeNow<S extends FieldSpecs>(remover: Remover<S>, removal: Removal): void {
  const { options, parts } = remover
  const { copy, stashed, subscription } = parts
  const rebuilt = stateWithout(parts, remover.journal(), removal, options.content)
  const { pending, stashed: edits = [] } = rebuilt
  remover.onRebuilt(rebuilt)
  void stashed.stash(edits)
  if (edits[0]) copy.waiters.rejectStashed(refusedError(edits[0]))
  copy.waiters.settle(pending.find(({ actor }) => isOfNode(actor, options.context.nodeId))?.order)
  void subscription.replace(rebuilt)
}
