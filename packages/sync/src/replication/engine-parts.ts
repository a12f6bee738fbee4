/** The components of an engine, for features that build on it. A member would break custom implementations. */
import type { ComparisonFigures } from './anti-entropy/figures.ts'
import type { Repair } from './anti-entropy/repair.ts'
import type { Transfers } from './anti-entropy/transfers.ts'
import type { Context } from './context.ts'
import type { Documents } from './documents/documents.ts'
import type { LocalWrites } from './documents/local-writes.ts'
import type { DurableRoster } from './durable-roster/durable-roster.ts'
import type { BlockedPushes } from './gossip/blocked-pushes.ts'
import type { Pusher } from './gossip/pusher.ts'
import type { Receiver } from './gossip/receiver.ts'
import type { Membership } from './membership/membership.ts'
import type { PeerChoice } from './membership/peer-choice.ts'
import type { NodeId } from './messages/messages.ts'

/** An engine component with timers. */
export interface Timed {
  readonly dueMs: number
  wake(): void
}

export interface EngineParts {
  readonly context: Context
  readonly documents: Documents
  readonly writes: LocalWrites
  readonly membership: Membership
  readonly roster: DurableRoster | undefined
  readonly choice: PeerChoice
  readonly pusher: Pusher
  readonly receiver: Receiver
  readonly blocked: BlockedPushes
  readonly transfers: Transfers
  readonly repair: Repair
  readonly figures: ComparisonFigures
  /** Starts a comparison of the common documents. */
  readonly compare: (peer: NodeId) => void
  /** The components that are woken after each input. A feature may add its own. */
  readonly timed: Timed[]
  /** Runs a task as if it were an input: advances the time before it, and runs the due timers after it. */
  readonly run: (nowMs: number, task: () => void) => void
}

export const engineParts: WeakMap<object, EngineParts> = new WeakMap()

/** Returns an engine's roster, for queries only. Undefined unless `NodeOptions.durableRoster` is set. */
export function durableRosterOf(engine: object): DurableRoster | undefined {
  return engineParts.get(engine)?.roster
}
