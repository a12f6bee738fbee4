/** Starts rounds for this node's expired tombstones, and begins a new epoch when all members have promised. */
import { backoffMs } from '../../backoff.ts'
import { type Hash64, hashText } from '../hash64.ts'
import type { NodeId } from '../messages/messages.ts'
import { isOwner } from '../placement/layout.ts'
import { hashName } from '../placement/owners.ts'
import type { Site } from '../placement/site.ts'
import { gather } from '../placement/tasks.ts'
import type { Procedure } from '../placement/wire.ts'
import type { Epochs } from './epochs.ts'
import { Expired } from './expired.ts'
import { hashOfMembers, membersOf, sumOfTombstones } from './facts.ts'
import { retryMsMax, roundPauseMs } from './limits.ts'
import type { Retention } from './ports.ts'
import { abandon, type Candidate, type Proposal, promise, propose } from './wire.ts'

/** The number of passes over the tombstones in the time for which they are kept. */
const PASSES = 4
/** The range of the random step that keeps epochs unique even if a clock was far ahead. */
const EPOCH_STEP_MAX = 1_000

export interface CoordinatorParts extends Retention {
  readonly epochs: Epochs
  /** Begins an epoch, unless this node's own vote for it has expired. */
  readonly commit: (epoch: number) => boolean
}

interface Round {
  readonly epoch: number
  readonly members: readonly NodeId[]
  readonly documents: readonly string[]
}

export class Coordinator {
  waitingFor: readonly NodeId[] = []
  readonly #site: Site
  readonly #parts: CoordinatorParts
  #expired: Expired | undefined
  #failures = 0

  constructor(site: Site, parts: CoordinatorParts) {
    this.#site = site
    this.#parts = parts
  }

  get #passMs(): number {
    return Math.max(roundPauseMs, this.#parts.keepMs / PASSES)
  }

  start(): void {
    this.#after(Math.min(this.#passMs, retryMsMax), () => this.#search())
  }

  #after(ms: number, task: () => void): void {
    this.#site.delays.after(this.#site.parts.context.jitter(ms), task)
  }

  #search(): void {
    this.#expired ??= new Expired(this.#site, this.#parts.wallMs() - this.#parts.keepMs)
    this.#expired.next((documents) => {
      if (documents.length > 0) return this.#propose(documents)
      this.#expired = undefined
      this.waitingFor = []
      this.#after(this.#passMs, () => this.#search())
    })
  }

  #propose(documents: readonly string[]): void {
    const site = this.#site
    const members = membersOf(site)
    const down = members.filter((node) => node !== site.options.node && !site.isUp(node))
    const candidates = documents.flatMap((document) => candidateOf(site, document))
    // Any other node may not know all members.
    const { roster } = site.parts
    const isInformed = roster?.state === 'synced' || (roster?.state === 'standalone' && !roster.isRestored)
    if (candidates.length === 0) this.#finish()
    else if (down.length > 0 || !isInformed) this.#retry(documents, down)
    else this.#collectVotes({ epoch: this.#nextEpoch(), members, documents }, candidates)
  }

  #nextEpoch(): number {
    const { epochs, wallMs } = this.#parts
    return Math.max(Math.floor(wallMs()), epochs.current) + 1 + this.#site.options.random(EPOCH_STEP_MAX)
  }

  #collectVotes(round: Round, candidates: readonly Candidate[]): void {
    const site = this.#site
    const placed = candidates.map((candidate) => ({ candidate, shard: site.layout.shardOf(candidate.document) }))
    const common = { epoch: round.epoch, members: hashOfMembers(site), version: site.layout.version }
    const proposalFor = (node: NodeId): Proposal => ({
      ...common,
      candidates: placed.filter(({ shard }) => isOwner(node, shard)).map(({ candidate }) => candidate),
    })
    this.#askAll(round, propose, proposalFor, (votes) => this.#collectPromises(round, candidates, votes.flat()))
  }

  #collectPromises(round: Round, candidates: readonly Candidate[], objections: readonly Hash64[]): void {
    const { epoch } = round
    const objected = new Set(objections.map(hashText))
    const names = candidates.map(({ document }) => hashName(document))
    const excluded = names.filter((name) => objected.has(hashText(name)))
    if (excluded.length === names.length) {
      this.#abandon(round)
      this.#finish()
      return
    }
    this.#askAll(
      round,
      promise,
      () => ({ epoch, excluded }),
      () => (this.#parts.commit(epoch) ? this.#finish() : this.#fail(round, [])),
    )
  }

  /** Calls all members. Unless each of them responds, the round fails. */
  #askAll<A, R>(
    round: Round,
    procedure: Procedure<A, R>,
    argumentFor: (node: NodeId) => A,
    then: (results: R[]) => void,
  ): void {
    gather<NodeId, R | undefined>(
      round.members,
      (node, done) => this.#site.caller.call(node, procedure, argumentFor(node), done),
      (results) => {
        const unready = round.members.filter((_, i) => results[i] === undefined)
        if (unready.length === 0) then(results as R[])
        else this.#fail(round, unready)
      },
    )
  }

  #fail(round: Round, unready: readonly NodeId[]): void {
    this.#abandon(round)
    this.#retry(round.documents, unready)
  }

  /** The votes of members that miss this expire. */
  #abandon({ members, epoch }: Round): void {
    for (const node of members) this.#site.caller.call(node, abandon, epoch, () => {})
  }

  #retry(documents: readonly string[], waitingFor: readonly NodeId[]): void {
    this.waitingFor = waitingFor.toSorted()
    const pauseMs = backoffMs(this.#failures, { minMs: roundPauseMs, maxMs: retryMsMax })
    this.#failures += 1
    // Spread the retries widely: nodes whose rounds collide must not collide again.
    this.#after(roundPauseMs + this.#site.options.random(pauseMs), () => this.#propose(documents))
  }

  #finish(): void {
    this.#failures = 0
    this.waitingFor = []
    this.#after(roundPauseMs, () => this.#search())
  }
}

function candidateOf(site: Site, document: string): Candidate[] {
  const sum = site.owns(site.layout.shardOf(document)) ? sumOfTombstones(site, document) : undefined
  return sum === undefined ? [] : [{ document, sum }]
}
