import type { ChangeHeader } from '@joinery/core'
import type { PlacedInput } from '@joinery/sync/placement'
import type { NodeEngine } from '@joinery/sync/replication'
import type { IncarnationStore } from './incarnation-store.ts'
import type { NodeLimits } from './limits.ts'
import type { NodeActor } from './node-actor.ts'
import type { NodeDocuments } from './node-documents.ts'
import type { OnAdmitted, Outcomes } from './outcomes.ts'
import type { Transports } from './transports.ts'
import type { JoineryNode, NodeOptions } from './types.ts'

/** The parts of a running node that its features work with. */
export interface NodeParts {
  readonly options: NodeOptions
  readonly limits: NodeLimits
  readonly store: IncarnationStore
  readonly actor: NodeActor
  readonly documents: NodeDocuments
  readonly outcomes: Outcomes
  readonly transports: Transports
  readonly isIsolated: () => boolean
  /** Passes an input to the engine, unless the node has stopped. */
  take(input: PlacedInput): void
  /** Passes an input to the engine and waits for its outcome. */
  ask(
    input: (ticket: number) => PlacedInput,
    isWrite?: boolean,
    onAdmitted?: OnAdmitted,
    isEdit?: boolean,
  ): Promise<readonly ChangeHeader[]>
}

interface NodeInternals {
  readonly parts: NodeParts
  readonly engine: NodeEngine
}

export const internals: WeakMap<JoineryNode, NodeInternals> = new WeakMap()

/** Gives features that are created on demand access to a started node. */
export function internalsOf(node: JoineryNode): NodeInternals {
  const found = internals.get(node)
  if (found === undefined) throw new TypeError('expected a node from startNode()')
  return found
}
