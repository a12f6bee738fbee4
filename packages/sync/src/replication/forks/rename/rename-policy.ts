/**
 * The fork policy for unsigned changes. Neither history is authoritative, so both are kept: one keeps the actor's name,
 * and the other moves to a deterministically named new actor (docs/decisions/0008-branch-renaming.md).
 */
import type { ActorId, SchemaDoc } from '@joinery/core'
import type { RepairBudget } from '../../anti-entropy/budget.ts'
import type { Context } from '../../context.ts'
import { documentParts } from '../../documents/chained-snapshot.ts'
import type { Documents } from '../../documents/documents.ts'
import type { Fork, ForkPolicy } from '../../documents/fork-policy.ts'
import { historiesOf } from '../../documents/histories.ts'
import type { IntakeResult } from '../../documents/intake.ts'
import type { DocumentReplica } from '../../documents/replica.ts'
import type { ChainMessage, ForksMessage, FrontierEntry, NodeId } from '../../messages/messages.ts'
import type { ActorChoice } from '../../ports.ts'
import { ForkList } from '../fork-list.ts'
import { BranchRenaming } from './branch-renaming.ts'
import { ChainExchange } from './chain-exchange.ts'
import { ChainedHistories, chainsOf } from './chained-histories.ts'

export interface RenamePolicyParts {
  readonly documents: Documents
  readonly budget: RepairBudget
  /** Sends a peer the frontiers of replicas. */
  readonly sendFrontiers: (to: NodeId, replicas: readonly DocumentReplica[]) => void
}

export class RenamePolicy implements ForkPolicy {
  readonly sendsSnapshots = true
  readonly dueMs: number = Infinity
  readonly #context: Context
  readonly #parts: RenamePolicyParts
  readonly #renaming: BranchRenaming
  readonly #exchange: ChainExchange
  readonly #list = new ForkList()

  constructor(context: Context, parts: RenamePolicyParts) {
    this.#context = context
    this.#parts = parts
    this.#renaming = new BranchRenaming(context, parts.documents)
    this.#exchange = new ChainExchange(context, { ...parts, renaming: this.#renaming })
  }

  get listed(): readonly Fork[] {
    return this.#list.all
  }

  isCurrent(): boolean {
    return true
  }

  open(replica: DocumentReplica, parts: readonly Uint8Array[], choice: ActorChoice): SchemaDoc {
    const document = this.#context.options.open(replica.key, documentParts(parts), choice)
    const chains = new ChainedHistories(document, parts, replica.blocked)
    document.sealWith(chains)
    replica.histories = chains
    historiesOf.set(document, chains)
    return document
  }

  loaded(replica: DocumentReplica): void {
    this.#renaming.replaceForkedActor(replica)
  }

  taken(replica: DocumentReplica, { findings }: IntakeResult): void {
    this.#renaming.replaceForkedActor(replica)
    const actors = findings.flatMap((finding) => (finding.type === 'renamed' ? finding.actors : []))
    if (actors.length > 0) this.#renaming.rename(replica, () => chainsOf(replica)?.branchesToRename(actors) ?? [])
  }

  contested(replica: DocumentReplica, { findings }: IntakeResult, from: NodeId): void {
    for (const finding of findings) if (finding.type === 'fork') this.#forked(replica, finding.actor, from)
    if (findings.some(({ type }) => type === 'other-names')) {
      this.#exchange.rarely(replica, () => this.#parts.sendFrontiers(from, [replica]))
    }
  }

  differs(replica: DocumentReplica, { actor }: FrontierEntry, from: NodeId): void {
    this.#forked(replica, actor, from)
  }

  #forked(replica: DocumentReplica, actor: ActorId, from: NodeId): void {
    const { key } = replica
    if (this.#list.add({ life: key, actor })) this.#context.emit({ type: 'forked', life: key, actor, from })
    this.#exchange.meet(replica, actor, from)
  }

  receive(from: NodeId, message: ForksMessage | ChainMessage): void {
    if (message.kind === 'chain') this.#exchange.receive(from, message)
  }

  // Not needed: peers detect these forks by comparing frontiers, and this policy has no timers.
  tellForks(): void {}
  compare(): void {}
  wake(): void {}
}
