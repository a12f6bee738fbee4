/**
 * The actor histories of a signed document: every change, in order, and all proven forks.
 *
 * A forked actor's changes are removed from the fork onwards, on both branches. All nodes converge on the same fork
 * point: the earliest proof wins, and a node whose history differs before that point can prove an earlier fork.
 */
import {
  type ActorId,
  type Change,
  type ChangeHeader,
  type ChangeSeal,
  limits,
  openChange,
  readChangeRecord,
} from '@joinery/core'
import { isChange } from '@joinery/core/internal'
import { type BlockedChanges, dotsOf } from '../../documents/blocked-changes.ts'
import { documentParts } from '../../documents/chained-snapshot.ts'
import type { ForkFinding, Histories, ReadChange, Verdict } from '../../documents/histories.ts'
import type { DocumentReplica } from '../../documents/replica.ts'
import { FORKED, SIGNED } from '../../documents/summary.ts'
import { type Claim, decodeProof, encodeProof, type ForkProof, forkedFrom } from '../../messages/fork-proof.ts'
import type { FrontierEntry, IncarnationKey } from '../../messages/messages.ts'
import { claimBytes, type Signing, sameBytes } from '../../signing.ts'
import { changeDigest, claimOf, claimRefusal, contradict, proofRefusal, sealOf } from './claim.ts'
import { type LogEntry, SignedLog } from './signed-log.ts'
import { voidChange } from './void-change.ts'

/** Returns a replica's actor histories, or undefined if it is not loaded or signing is off. */
export function signedOf({ histories }: DocumentReplica): SignedHistories | undefined {
  return histories instanceof SignedHistories ? histories : undefined
}

/** Describes how to cut a forked actor off in a document. */
export interface Cut {
  readonly actor: ActorId
  readonly from: number
  /** The void change that replaces all of the actor's changes starting at `from`. */
  readonly bytes: Uint8Array
  /** The actor's last change that is kept. */
  readonly boundary: FrontierEntry | undefined
  /** Whether the document contains changes at or after the fork, which must be removed. */
  readonly removes: boolean
}

export class SignedHistories implements Histories {
  readonly keepsChanges = true
  readonly log: SignedLog = new SignedLog()
  /** The proof of each actor's earliest known fork. */
  readonly forks: Map<ActorId, ForkProof> = new Map()
  /** Forked actors that may not have been cut off on this node yet. */
  readonly #pending = new Set<ActorId>()
  /** Whether the document has unsigned parts from before signing was enabled. If so, it is kept but not shared. */
  isPrivate = false
  readonly #signing: Signing
  readonly #key: IncarnationKey
  readonly #blocked: BlockedChanges

  constructor(signing: Signing, { key, blocked }: DocumentReplica) {
    this.#signing = signing
    this.#key = key
    this.#blocked = blocked
  }

  /** Indexes the stored parts, and returns those needed to load the document. */
  load(parts: readonly Uint8Array[]): readonly Uint8Array[] {
    const rest = documentParts(parts)
    for (const proof of parts.map(decodeProof)) if (proof !== undefined) this.#keep(proof)
    for (const part of rest) {
      const change = isChange(part) ? openChange(part) : undefined
      if (change !== undefined) this.log.append(change)
      const isSigned = change?.header.signature?.length === claimBytes
      this.isPrivate ||= change === undefined || !(isSigned || this.#isOfFork(change))
    }
    return rest
  }

  #keep(proof: ForkProof): void {
    this.forks.set(proof.actor, proof)
    this.#pending.add(proof.actor)
  }

  get flags(): string {
    return this.forks.size > 0 ? SIGNED + FORKED : SIGNED
  }

  /** Returns proofs and changes, never a snapshot, which peers could not verify. */
  parts(): Uint8Array[] {
    return [...[...this.forks.values()].map(encodeProof), ...this.log.entries.map(({ bytes }) => bytes)]
  }

  seal(): ChangeSeal {
    return sealOf(this.#signing, this.#key, (actor) => this.#digestOf(this.log.head(actor)))
  }

  /** Whether a change has any dots at or after a proven fork of its actor. */
  #isOfFork({ header: { actor, first, length } }: Pick<Change, 'header'>): boolean {
    const fork = this.forks.get(actor)
    return fork !== undefined && first + length > forkedFrom(fork)
  }

  examine(part: Uint8Array): Verdict {
    if (!isChange(part) || this.isPrivate) return { is: 'refused', code: 'REPLICATION_UNSIGNED' }
    const change = readChangeRecord(part)
    const { actor, first, length } = change.header
    const fork = this.forks.get(actor)
    if (fork !== undefined && first >= forkedFrom(fork)) {
      return { is: 'finding', finding: { type: 'quarantined', actor } }
    }
    const dots = dotsOf(change.header)
    const waiting = this.#blocked.get(dots)?.bytes
    const own = this.log.at(actor, first + length - 1)?.bytes
    if ([own, waiting].some((bytes) => bytes !== undefined && sameBytes(bytes, part))) return { is: 'known', dots }
    const claim = claimOf(this.#signing, change)
    if (claim === undefined) return { is: 'refused', code: 'REPLICATION_UNSIGNED' }
    const code = claimRefusal(this.#signing, this.#key, actor, claim)
    if (code !== undefined) return { is: 'refused', code }
    const conflict = this.#conflictOf(actor, claim, waiting)
    if (conflict !== undefined) return { is: 'finding', finding: proofOf(actor, conflict, claim) }
    return { is: 'change', change }
  }

  joined(): void {}

  applied(part: Uint8Array): ForkFinding | undefined {
    const change = openChange(part)
    const proof = this.#proofIn(change)
    this.log.append(change)
    return proof
  }

  written(change: ReadChange): void {
    this.log.append(change)
  }

  /** Tries to prove a fork from a buffered change and the applied change that it conflicts with. */
  contradiction({ actor }: ChangeHeader, waiting: Uint8Array | undefined): Verdict {
    const proof = waiting && this.#proofIn(openChange(waiting))
    return proof === undefined ? this.forked(actor) : { is: 'finding', finding: proof }
  }

  /** Refuses a change with a conflicting chain check. No node can apply such a change, though it proves no fork. */
  forked(_actor: ActorId): Verdict {
    return { is: 'refused', code: 'CORE_ACTOR_FORKED' }
  }

  differs(): boolean {
    return false
  }

  isAbandoned(): boolean {
    return false
  }

  changesBeyond(known: ReadonlyMap<ActorId, number>): readonly Uint8Array[] {
    if (this.isPrivate) return []
    return this.log.beyond((actor) => known.get(actor) ?? 0).map(({ bytes }) => bytes)
  }

  /** Checks a change against its predecessor, which may have arrived later. Returns a fork proof on conflict. */
  #proofIn(change: Change): ForkFinding | undefined {
    const { actor } = change.header
    const claim = claimOf(this.#signing, change)
    const conflict = claim && this.#conflictOf(actor, claim, undefined)
    return claim && conflict && proofOf(actor, conflict, claim)
  }

  /** Returns a known claim by the same actor that contradicts `claim`. */
  #conflictOf(actor: ActorId, claim: Claim, waiting: Uint8Array | undefined): Claim | undefined {
    // An actor's history has no gaps, so if any change overlaps the claim, one contains the claim's first dot.
    const entries = [this.log.at(actor, claim.first - 1), this.log.at(actor, claim.first)]
    const claims = entries.flatMap((entry) => this.#claimOf(entry) ?? [])
    const blocked = waiting === undefined ? undefined : claimOf(this.#signing, openChange(waiting))
    const all = blocked === undefined ? claims : [...claims, blocked]
    return all.find((each) => contradict(this.#signing, this.#key, actor, [each, claim]))
  }

  /**
   * Records a fork proof and returns the one to act on, which may be for an earlier fork. Returns undefined if the fork
   * was known, or `unsound` if the local changes do not match their signatures.
   */
  learn(shown: ForkProof): ForkProof | 'unsound' | undefined {
    let proof = shown
    for (let lower = this.#below(proof); lower !== undefined; lower = this.#below(proof)) proof = lower
    const known = this.forks.get(proof.actor)
    if (known !== undefined && forkedFrom(known) <= forkedFrom(proof)) return undefined
    if (proofRefusal(this.#signing, this.#key, proof) !== undefined) return 'unsound'
    this.#keep(proof)
    return proof
  }

  /** Returns a proof of an earlier fork if the local change preceding this fork contradicts one of its branches. */
  #below({ actor, claims }: ForkProof): ForkProof | undefined {
    const from = Math.min(...claims.map(({ first }) => first))
    const before = this.#claimOf(from > 1 ? this.log.at(actor, from - 1) : undefined)
    const side =
      before &&
      claims.find((claim) => claim.first === from && contradict(this.#signing, this.#key, actor, [before, claim]))
    return before && side && { actor, claims: [before, side] }
  }

  /** Returns the cut for a forked actor, or undefined if it is already cut off or earlier changes are missing. */
  cut(actor: ActorId): Cut | undefined {
    const fork = this.forks.get(actor)
    const head = this.log.head(actor)
    if (fork === undefined) return undefined
    const from = forkedFrom(fork)
    if (head?.isVoid === true && head.first <= from) return undefined
    if ((head?.last ?? 0) < from - 1) return undefined
    const before = from > 1 ? this.log.at(actor, from - 1) : undefined
    const check = before === undefined ? 0 : readChangeRecord(before.bytes).check
    const bytes = voidChange(this.#key.incarnation, actor, from, check)
    const boundary = before && { actor, counter: before.last, check }
    return { actor, from, bytes, boundary, removes: (head?.last ?? 0) >= from }
  }

  /** Returns the forks whose actors are not cut off yet, or were cut off at a later dot. */
  pending(): ForkProof[] {
    const pending: ForkProof[] = []
    for (const actor of this.#pending) {
      const fork = this.forks.get(actor)
      const head = this.log.head(actor)
      const hasEnded = fork === undefined || (head?.isVoid === true && head.first <= forkedFrom(fork))
      if (hasEnded) this.#pending.delete(actor)
      else pending.push(fork)
    }
    return pending
  }

  /** Returns whether a peer still needs this proof, judging by its frontier entry for the forked actor. */
  isForkNews({ actor }: ForkProof, theirs: FrontierEntry | undefined): boolean {
    const head = this.log.head(actor)
    if (head?.isVoid !== true) return theirs !== undefined
    return theirs?.counter !== limits.dotCounterMax || theirs.check !== readChangeRecord(head.bytes).check
  }

  isSound(): boolean {
    return this.log.entries.every((entry) => {
      if (entry.isVoid) return true
      const claim = this.#claimOf(entry)
      const before = this.#claimOf(entry.first > 1 ? this.log.at(entry.actor, entry.first - 1) : undefined)
      const isSigned = claim && claimRefusal(this.#signing, this.#key, entry.actor, claim) === undefined
      if (claim === undefined || isSigned !== true) return false
      return before === undefined || !contradict(this.#signing, this.#key, entry.actor, [before, claim])
    })
  }

  #claimOf(entry: LogEntry | undefined): Claim | undefined {
    return entry === undefined || entry.isVoid ? undefined : claimOf(this.#signing, openChange(entry.bytes))
  }

  #digestOf(entry: LogEntry | undefined): Uint8Array | undefined {
    return entry && changeDigest(this.#signing, this.#key, openChange(entry.bytes))
  }
}

function proofOf(actor: ActorId, one: Claim, other: Claim): ForkFinding {
  return { type: 'proof', proof: { actor, claims: [one, other] } }
}
