/**
 * The actor histories of an unsigned document. Each change's signature block carries the chain checks of its
 * dependencies (four bytes each, in order). A document with a different change at one of those dots refuses the change,
 * so two histories of an actor never mix.
 *
 * Renaming a branch renames its dots, so four more bytes identify the set of renamed actors that the author knew. A
 * node with a different set refuses the change, and later receives it in a snapshot with consistent names.
 */
import {
  type ActorId,
  type ChangeHeader,
  type ChangeSeal,
  isSnapshot,
  openChange,
  readBundle,
  readChangeRecord,
  type SchemaDoc,
  VersionVector,
} from '@joinery/core'
import type { Branch } from '@joinery/core/branches'
import { isChange } from '@joinery/core/internal'
import { type BlockedChanges, dotsOf } from '../../documents/blocked-changes.ts'
import { type ActorChains, decodeChained, encodeChained, KIND_CHAINED } from '../../documents/chained-snapshot.ts'
import type { Histories, Verdict } from '../../documents/histories.ts'
import { type DocumentReplica, snapshotOf } from '../../documents/replica.ts'
import { chainChangesMax } from '../../limits.ts'
import type { Boundary } from '../../messages/boundaries.ts'
import type { FrontierEntry } from '../../messages/messages.ts'
import { Chain, NO_BOUNDARY } from './chain.ts'
import { isRenamedActor, RenamedActors, renamedActor } from './renamed-actors.ts'
import { blockOf, wordAt, wordsOf } from './signature-block.ts'

/** Returns a replica's actor histories, or undefined if it is not loaded or signing is on. */
export function chainsOf({ histories }: DocumentReplica): ChainedHistories | undefined {
  return histories instanceof ChainedHistories ? histories : undefined
}

export class ChainedHistories implements Histories, ChangeSeal {
  readonly keepsChanges = false
  readonly isPrivate = false
  readonly flags = ''
  readonly #document: SchemaDoc
  readonly #byActor = new Map<ActorId, Chain>()
  /** The actors that were created to hold the document's forked branches. */
  renamedActors: RenamedActors = new RenamedActors()
  readonly #blocked: BlockedChanges

  /**
   * @param parts the stored parts that the document was loaded from.
   * @param blocked changes buffered in the document until their dependencies arrive.
   */
  constructor(document: SchemaDoc, parts: readonly Uint8Array[], blocked: BlockedChanges) {
    this.#document = document
    this.#blocked = blocked
    for (const part of parts) {
      for (const [actor, boundaries] of decodeChained(part).chains) this.#join(actor, boundaries)
      if (isChange(part)) this.#passed(openChange(part).header)
    }
    this.findRenamedActors()
  }

  examine(part: Uint8Array): Verdict {
    if (part[0] === KIND_CHAINED || isSnapshot(part)) return this.#examineSnapshot(part.slice())
    if (!isChange(part)) return { is: 'refused', code: 'CORE_DECODE_INVALID' }
    const change = readChangeRecord(part)
    const { actor, first, length } = change.header
    // Refuse changes by a renamed actor: such an actor only holds an old branch and never writes.
    if (isRenamedActor(actor)) return { is: 'refused', code: 'REPLICATION_MALFORMED' }
    const entry = { actor, counter: first + length - 1, check: change.check }
    const isKnown = entry.counter <= this.#document.known(actor)
    if (isKnown ? this.differs(entry) : this.renamedActors.includes(actor, entry)) return this.forked(actor)
    return isKnown ? { is: 'known' } : { is: 'change', change }
  }

  #examineSnapshot(bytes: Uint8Array): Verdict {
    const { chains, snapshot } = decodeChained(bytes)
    const actors = chains.map(([actor]) => actor).filter(isRenamedActor)
    if (actors.length > 0 && this.branchesToRename(actors).length > 0) {
      return { is: 'finding', finding: { type: 'renamed', actors } }
    }
    const conflict = this.#conflictIn(chains)
    if (conflict !== undefined) return this.forked(conflict)
    this.#joinAll(chains)
    return { is: 'snapshot', bytes, snapshot }
  }

  /** Refreshes the renamed actors, because the merged snapshot may have added some. */
  joined(): void {
    this.findRenamedActors()
  }

  /** Nothing to do: `trusts` recorded the change before it was applied. */
  applied(): undefined {}

  written(): void {}

  contradiction(header: ChangeHeader): Verdict {
    if (this.#hasOtherNames(header)) return { is: 'finding', finding: { type: 'other-names' } }
    return this.forked(this.#conflictOf(header) ?? header.actor)
  }

  forked(actor: ActorId): Verdict {
    return { is: 'finding', finding: { type: 'fork', actor } }
  }

  isAbandoned(entry: FrontierEntry): boolean {
    // Abandon only changes on a renamed branch. For other missing changes, the push may hold the only copy.
    if (!this.renamedActors.mayConcern(entry.actor)) return false
    return this.#document.known(entry.actor) < entry.counter || this.differs(entry)
  }

  parts(): Uint8Array[] | undefined {
    const snapshot = snapshotOf(this.#document)
    return snapshot && [encodeChained({ chains: this.all(), snapshot })]
  }

  changesBeyond(known: ReadonlyMap<ActorId, number>): readonly Uint8Array[] | undefined {
    const bundle = this.#document.changesSince(new VersionVector(known))
    return bundle && readBundle(bundle)
  }

  isSound(): boolean {
    return true
  }

  /** Recomputes `renamedActors` from the document. */
  findRenamedActors(): void {
    this.renamedActors = new RenamedActors().add(this.#document.chain().map(({ actor }) => actor))
  }

  /** Whether this node's own actor forked. */
  isForked(): boolean {
    return this.renamedActors.of(this.#document.actor.id).length > 0
  }

  /** Returns the local branches that have yet to be renamed, given the actors that a peer knows. */
  branchesToRename(actors: Iterable<ActorId>): Branch[] {
    const renamedActors = new RenamedActors().add(actors).add(this.renamedActors)
    if (renamedActors.size === 0) return []
    return this.#document.chain().flatMap(({ actor }) => {
      const boundaries = renamedActors.mayConcern(actor) ? this.boundaries(actor) : []
      const at = boundaries.findIndex((each, i) => i > 0 && renamedActors.includes(actor, each))
      return at < 0 ? [] : [branchOf(actor, boundaries[at - 1] as Boundary, boundaries[at] as Boundary)]
    })
  }

  #join(actor: ActorId, boundaries: readonly Boundary[]): void {
    const chain = this.#byActor.get(actor) ?? this.#begin(actor)
    chain.join(boundaries)
  }

  #begin(actor: ActorId): Chain {
    const chain = new Chain(chainChangesMax)
    this.#byActor.set(actor, chain)
    return chain
  }

  /** Records an applied change, whose header carries the check of its predecessor. */
  #passed({ actor, first, length, previous }: ChangeHeader): void {
    const before = first - 1
    let chain = this.#byActor.get(actor)
    if (chain === undefined || (chain.last !== before && chain.next !== before)) chain = this.#begin(actor)
    if (chain.length === 0 || chain.last !== before) chain.add(before, previous)
    chain.next = before + length
  }

  /** Returns an actor's chain, updated to match the document's current state. */
  #chainOf(actor: ActorId): Chain {
    const counter = this.#document.known(actor)
    const known = this.#byActor.get(actor)
    // Drop boundaries that came from a snapshot that failed to merge.
    known?.cut(counter)
    if (known !== undefined && known.length > 0 && known.last === counter) return known
    const follows = known !== undefined && (known.next === counter || actor === this.#document.actor.id)
    const chain = follows ? known : this.#begin(actor)
    chain.add(counter, this.#document.checkOf(actor))
    return chain
  }

  /** Returns the check at an actor's dot, `NO_BOUNDARY` if no change ends there, or undefined if unknown. */
  #at(actor: ActorId, counter: number): number | undefined {
    const known = this.#document.known(actor)
    if (counter === known) return this.#document.checkOf(actor)
    return counter > known ? undefined : this.#chainOf(actor).at(counter)
  }

  differs({ actor, counter, check }: FrontierEntry): boolean {
    const own = this.#at(actor, counter)
    return own !== undefined && own !== check
  }

  boundaries(actor: ActorId): Boundary[] {
    return this.#chainOf(actor).boundaries()
  }

  all(): ActorChains {
    return this.#document.chain().map(({ actor }) => [actor, this.boundaries(actor)] as const)
  }

  /** Returns every actor's chain as it will be after `branches` are renamed. */
  allWithout(branches: readonly Branch[]): ActorChains {
    return this.all().flatMap(([actor, boundaries]) => {
      const branch = branches.find((each) => each.actor === actor)
      if (branch === undefined) return [[actor, boundaries] as const]
      const { after, heir } = branch
      const rest = [heir, boundaries.filter(({ counter }) => counter >= after)] as const
      return after === 0 ? [rest] : [[actor, boundaries.filter(({ counter }) => counter <= after)] as const, rest]
    })
  }

  /** Returns an actor whose history in a snapshot differs from the local one or has a locally renamed branch. */
  #conflictIn(chains: ActorChains): ActorId | undefined {
    return chains.find(([actor, boundaries]) => {
      const counter = this.#document.known(actor)
      if (boundaries.some((each) => each.counter > counter && this.renamedActors.includes(actor, each))) return true
      const [first, last] = [boundaries[0] as Boundary, boundaries.at(-1) as Boundary]
      if (last.counter <= counter) return this.differs({ actor, ...last })
      if (counter < first.counter) return false
      const theirs = boundaries.find((each) => each.counter === counter)
      return (theirs?.check ?? NO_BOUNDARY) !== this.#document.checkOf(actor)
    })?.[0]
  }

  /** Merges a snapshot's chains before the snapshot itself, so that the changes it unblocks can be checked. */
  #joinAll(chains: ActorChains): void {
    for (const [actor, chain] of this.#byActor) {
      if (this.#document.known(actor) > 0) this.#chainOf(actor)
      // After the merge, an actor's next change may not directly follow its last recorded boundary.
      chain.next = undefined
    }
    this.renamedActors.add(chains.map(([actor]) => actor))
    for (const [actor, boundaries] of chains) this.#join(actor, boundaries)
  }

  /** The signature block for the next local change: the chain checks of its dependencies. */
  get signature(): Uint8Array {
    const { id } = this.#document.actor
    this.#chainOf(id)
    const heads = this.#document.heads().filter(({ actor }) => actor !== id)
    const words = heads.map(({ actor }) => this.#document.checkOf(actor))
    if (this.renamedActors.checksum !== 0) words.push(this.renamedActors.checksum)
    return blockOf(words)
  }

  /** Nothing to do: `signature` already provides the whole block. */
  sign(): void {}

  trusts(header: ChangeHeader): boolean {
    // The change is not applied yet, so this is the last chance to record its predecessor's boundary.
    this.#chainOf(header.actor).next = header.first + header.length - 1
    return !this.#hasOtherNames(header) && this.#conflictOf(header) === undefined && !this.#wasRenamed(header)
  }

  /** Returns whether a buffered change belongs to a branch that has since been renamed. */
  #wasRenamed(header: ChangeHeader): boolean {
    const waiting = this.renamedActors.size === 0 ? undefined : this.#blocked.get(dotsOf(header))
    if (waiting === undefined) return false
    return this.renamedActors.includes(header.actor, {
      counter: header.first + header.length - 1,
      check: readChangeRecord(waiting.bytes).check,
    })
  }

  /**
   * Returns whether a change's author knew a different set of renamed actors. Returns false for changes made outside a
   * node: they do not record the set, so the node that admitted them is trusted to have known it.
   */
  #hasOtherNames(header: ChangeHeader): boolean {
    const words = wordsOf(header)
    return words !== undefined && (wordAt(words, header.deps.length) ?? 0) !== this.renamedActors.checksum
  }

  /** Returns the actor of a dependency whose chain check conflicts with the local history. */
  #conflictOf(header: ChangeHeader): ActorId | undefined {
    const words = wordsOf(header)
    if (words === undefined) return undefined
    return header.deps.find(({ actor, counter }, i) => {
      const check = wordAt(words, i)
      return check !== undefined && this.differs({ actor, counter, check })
    })?.actor
  }
}

/** Returns the branch of an actor that starts with the change `first`, directly after `before`. */
export function branchOf(actor: ActorId, before: Boundary, first: Boundary): Branch {
  return { actor, after: before.counter, check: before.check, heir: renamedActor(actor, first) }
}
