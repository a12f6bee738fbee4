/**
 * The fork policy for signed changes. Two contradictory signed changes prove a fork, so a valid proof is accepted from
 * any sender. The actor is cut off at the fork (`fork-removal.ts`), and the proof is broadcast once. Nodes that were
 * offline receive it through anti-entropy.
 */
import { type ActorId, type ChangeSeal, openChange, type SchemaDoc } from '@joinery/core'
import { batches } from '@joinery/core/internal'
import type { RepairBudget } from '../../anti-entropy/budget.ts'
import type { Context } from '../../context.ts'
import type { Documents } from '../../documents/documents.ts'
import type { Fork, ForkPolicy } from '../../documents/fork-policy.ts'
import { historiesOf } from '../../documents/histories.ts'
import type { IntakeResult } from '../../documents/intake.ts'
import type { Via } from '../../documents/parts.ts'
import type { DocumentReplica } from '../../documents/replica.ts'
import { isSignedSummary } from '../../documents/summary.ts'
import { ReplicationError } from '../../errors.ts'
import { forksPerMessageMax } from '../../limits.ts'
import type { PeerChoice } from '../../membership/peer-choice.ts'
import { encodeProof, type ForkProof, forkedFrom } from '../../messages/fork-proof.ts'
import type { ChainMessage, ForksMessage, FrontierEntry, NodeId } from '../../messages/messages.ts'
import type { ActorChoice } from '../../ports.ts'
import { type Signing, sameBytes } from '../../signing.ts'
import { ForkList } from '../fork-list.ts'
import { proofRefusal } from './claim.ts'
import { ForkRemoval } from './fork-removal.ts'
import { SignedHistories, signedOf } from './signed-histories.ts'

/** Approximate encoded size of a proof, mostly names. */
const PROOF_BYTES = 512

/** A signing hook that rejects every edit, used for documents that contain unsigned changes. */
const REFUSING: ChangeSeal = {
  signature: new Uint8Array(0),
  sign() {
    throw new ReplicationError(
      'REPLICATION_UNSIGNED',
      'cannot edit a document created before change signing was enabled: delete and recreate it',
    )
  },
}

export interface QuarantinePolicyParts {
  readonly documents: Documents
  readonly signing: Signing
  readonly budget: RepairBudget
  readonly choice: PeerChoice
  /** Called when this node has new data that peers may be missing. */
  readonly news: () => void
}

export class QuarantinePolicy implements ForkPolicy {
  readonly sendsSnapshots = false
  readonly #context: Context
  readonly #parts: QuarantinePolicyParts
  readonly #removal: ForkRemoval
  readonly #list = new ForkList()

  constructor(context: Context, parts: QuarantinePolicyParts) {
    this.#context = context
    this.#parts = parts
    this.#removal = new ForkRemoval(context, parts.documents, this)
  }

  get dueMs(): number {
    return this.#removal.dueMs
  }

  wake(): void {
    this.#removal.wake()
  }

  get listed(): readonly Fork[] {
    return this.#list.all
  }

  isCurrent(summary: string | undefined): boolean {
    return isSignedSummary(summary)
  }

  open(replica: DocumentReplica, parts: readonly Uint8Array[], choice: ActorChoice): SchemaDoc {
    const signed = new SignedHistories(this.#parts.signing, replica)
    const document = this.#context.options.open(replica.key, signed.load(parts), choice)
    document.sealWith(signed.isPrivate ? REFUSING : signed.seal())
    replica.histories = signed
    historiesOf.set(document, signed)
    return document
  }

  loaded(replica: DocumentReplica): void {
    for (const proof of signedOf(replica)?.forks.values() ?? []) this.#note(replica, proof)
    this.#removal.loaded(replica)
  }

  taken(replica: DocumentReplica, { findings, news }: IntakeResult, via: Via | undefined): void {
    const signed = signedOf(replica)
    const from = via?.from ?? this.#context.options.node
    for (const finding of findings) if (finding.type === 'proof') this.#act(replica, finding.proof, from)
    // The new changes may fill a gap before a known fork, and so reveal an earlier fork.
    if (news.length > 0) for (const proof of signed?.pending() ?? []) this.#act(replica, proof, from)
    const actors = new Set(findings.flatMap((finding) => (finding.type === 'quarantined' ? finding.actor : [])))
    const known = [...actors].flatMap((actor) => signed?.forks.get(actor) ?? [])
    if (known.length > 0 && via !== undefined) this.#tell(via.from, replica, known)
  }

  /** Nothing to do: conflicts between histories are settled by signed proofs. */
  contested(): void {}

  /** Requests the peer's conflicting change, which together with the local one proves the fork. */
  differs(replica: DocumentReplica, { actor, counter }: FrontierEntry, from: NodeId): void {
    if (signedOf(replica)?.forks.has(actor)) return
    const ranges = [{ actor, from: counter, to: counter }]
    this.#context.send(from, { kind: 'want', life: replica.key, ranges }, 'repair')
  }

  /** Detects a fork by checking whether the changes in `lacking` continue from the peer's frontier. */
  compare(
    from: NodeId,
    replica: DocumentReplica,
    theirs: ReadonlyMap<string, FrontierEntry>,
    lacking: readonly Uint8Array[],
  ): void {
    for (const bytes of lacking) {
      const { actor, first, previous } = openChange(bytes).header
      const entry = theirs.get(actor)
      if (entry === undefined || first > entry.counter + 1) continue
      if (first <= entry.counter || previous !== entry.check) this.differs(replica, entry, from)
    }
  }

  receive(from: NodeId, message: ForksMessage | ChainMessage): void {
    if (message.kind !== 'forks') return
    const { index, residents } = this.#parts.documents
    for (const { life, proof } of message.forks) {
      const replica = index.peek(life)
      // Ignore unknown documents: the proof will arrive together with the document.
      if (replica !== undefined) residents.whenLoaded(replica, () => this.#receive(from, replica, proof))
    }
  }

  #receive(from: NodeId, replica: DocumentReplica, proof: ForkProof): void {
    const signed = signedOf(replica)
    if (signed === undefined || signed.isPrivate || replica.tombstone !== undefined) return
    const known = signed.forks.get(proof.actor)
    if (known !== undefined && forkedFrom(known) < forkedFrom(proof)) {
      this.#tell(from, replica, [known])
      return
    }
    if (known !== undefined && sameBytes(encodeProof(known), encodeProof(proof))) return
    const code = proofRefusal(this.#parts.signing, replica.key, proof)
    if (code === undefined) this.#act(replica, proof, from)
    else this.#context.emit({ type: 'peer-refused', from, code })
  }

  tellForks(
    to: NodeId,
    replica: DocumentReplica,
    theirs: ReadonlyMap<string, FrontierEntry>,
    isAbout: (actor: ActorId) => boolean,
  ): void {
    const signed = signedOf(replica)
    if (signed === undefined || signed.forks.size === 0) return
    const news = [...signed.forks.values()].filter((proof) => {
      return isAbout(proof.actor) && signed.isForkNews(proof, theirs.get(proof.actor))
    })
    this.#tell(to, replica, news)
  }

  /** Sends as many fork proofs as the peer's repair budget allows. */
  #tell(to: NodeId, replica: DocumentReplica, proofs: readonly ForkProof[]): void {
    for (const some of batches(proofs, forksPerMessageMax)) {
      if (!this.#parts.budget.take(to, some.length * PROOF_BYTES)) return
      const forks = some.map((proof) => ({ life: replica.key, proof }))
      this.#context.send(to, { kind: 'forks', forks }, 'repair')
    }
  }

  #act(replica: DocumentReplica, shown: ForkProof, from: NodeId): void {
    const via: Via = { from, cause: 'repair', hops: 0, told: [], foreign: false }
    const proof = this.#removal.learn(replica, shown, via)
    if (proof === undefined) return
    const { choice, news } = this.#parts
    const owners = this.#context.distribution.peersOf(replica.key)
    const targets = owners ?? [...choice.targets(new Set([from])), ...choice.across()]
    for (const to of new Set(targets)) this.#tell(to, replica, [proof])
    news()
    this.#note(replica, proof)
    this.#context.emit({ type: 'forked', life: replica.key, actor: proof.actor, from, proof: encodeProof(proof) })
  }

  #note({ key }: DocumentReplica, proof: ForkProof): void {
    this.#list.add({ life: key, actor: proof.actor, from: forkedFrom(proof) })
  }
}
