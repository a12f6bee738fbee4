/**
 * Finds where two histories of an actor diverge. A node that detects a fork sends its change boundaries, and the
 * receiver compares them with its own. The branch whose first change has the smaller check keeps its name, and the
 * other is renamed. The exchange is stateless, so any message may be lost.
 */
import type { ActorId } from '@joinery/core'
import type { Branch } from '@joinery/core/branches'
import type { RepairBudget } from '../../anti-entropy/budget.ts'
import type { Context } from '../../context.ts'
import type { Documents } from '../../documents/documents.ts'
import type { DocumentReplica } from '../../documents/replica.ts'
import { renamedActorsMax } from '../../limits.ts'
import type { Boundary } from '../../messages/boundaries.ts'
import type { ChainMessage, NodeId } from '../../messages/messages.ts'
import type { BranchRenaming } from './branch-renaming.ts'
import { branchOf, type ChainedHistories, chainsOf } from './chained-histories.ts'

/** Approximate encoded size of a boundary. */
const BOUNDARY_BYTES = 6

export interface ChainExchangeParts {
  readonly documents: Documents
  readonly budget: RepairBudget
  readonly renaming: BranchRenaming
}

export class ChainExchange {
  readonly #context: Context
  readonly #parts: ChainExchangeParts
  /** When a message about each replica's histories was last sent. */
  readonly #toldMs = new WeakMap<DocumentReplica, number>()

  constructor(context: Context, parts: ChainExchangeParts) {
    this.#context = context
    this.#parts = parts
  }

  /** Sends an actor's change boundaries to a peer whose history of that actor differs from the local one. */
  meet(replica: DocumentReplica, actor: ActorId, from: NodeId): void {
    this.rarely(replica, () => this.#send(replica, actor, from))
  }

  /** Throttles `send` per replica, because every incoming message could otherwise trigger a reply. */
  rarely(replica: DocumentReplica, send: () => void): void {
    const { nowMs, limits } = this.#context
    if ((this.#toldMs.get(replica) ?? -Infinity) + limits.askAgainMs > nowMs) return
    this.#toldMs.set(replica, nowMs)
    send()
  }

  #send(replica: DocumentReplica, actor: ActorId, to: NodeId): void {
    const chains = chainsOf(replica)
    if (chains === undefined) return
    const boundaries = chains.boundaries(actor)
    if (!this.#parts.budget.take(to, BOUNDARY_BYTES * boundaries.length)) return
    const heirs = chains.renamedActors.of(actor).slice(0, renamedActorsMax)
    this.#context.send(to, { kind: 'chain', life: replica.key, actor, boundaries, heirs }, 'repair')
  }

  receive(from: NodeId, message: ChainMessage): void {
    const { documents, renaming } = this.#parts
    const replica = documents.index.peek(message.life)
    if (replica === undefined) return
    documents.residents.whenLoaded(replica, () => {
      const chains = chainsOf(replica)
      if (chains === undefined) return
      if (branchesToRename(chains, message).length > 0) {
        renaming.rename(replica, () => branchesToRename(chainsOf(replica), message))
      } else if (mustRename(chains, message)) this.#send(replica, message.actor, from)
    })
  }
}

/** Returns the local branches that must be renamed, given a peer's chain. */
function branchesToRename(chains: ChainedHistories | undefined, message: ChainMessage): Branch[] {
  if (chains === undefined) return []
  const { actor, boundaries, heirs } = message
  const renamedThere = chains.branchesToRename(heirs)
  if (renamedThere.length > 0) return renamedThere
  const fork = forkOf(chains.boundaries(actor), boundaries)
  return fork === undefined || keepsName(fork.mine, fork.theirs) ? [] : [branchOf(actor, fork.common, fork.mine)]
}

/** Returns whether the peer must rename a branch, given the local histories. */
function mustRename(chains: ChainedHistories, { actor, boundaries }: ChainMessage): boolean {
  const fork = forkOf(chains.boundaries(actor), boundaries)
  return fork !== undefined || boundaries.some((each) => chains.renamedActors.includes(actor, each))
}

function keepsName(mine: Boundary, theirs: Boundary): boolean {
  return mine.check < theirs.check || (mine.check === theirs.check && mine.counter < theirs.counter)
}

interface HistoryFork {
  /** The last boundary that both histories share. `mine` and `theirs` are the next boundary in each history. */
  readonly common: Boundary
  readonly mine: Boundary
  readonly theirs: Boundary
}

/** Finds the fork point. Returns undefined if one history extends the other or no shared boundary is retained. */
function forkOf(mine: readonly Boundary[], theirs: readonly Boundary[]): HistoryFork | undefined {
  const places = new Map(theirs.map(({ counter }, i) => [counter, i]))
  const at = mine.findLastIndex(({ counter, check }) => theirs[places.get(counter) ?? -1]?.check === check)
  const common = mine[at]
  if (common === undefined) return undefined
  const [next, other] = [mine[at + 1], theirs[(places.get(common.counter) as number) + 1]]
  return next && other && { common, mine: next, theirs: other }
}
