/** A member's side of a round: it votes, promises, and removes the tombstones when the epoch begins. */
import { type Hash64, hashText, sameHash, ZERO } from '../hash64.ts'
import type { IncarnationKey, NodeId } from '../messages/messages.ts'
import type { Respond } from '../placement/callee.ts'
import { hashName } from '../placement/owners.ts'
import { firstOf, incarnationsFrom } from '../placement/replicas.ts'
import type { Site } from '../placement/site.ts'
import type { Epochs } from './epochs.ts'
import { hashOfMembers, sumOfTombstones } from './facts.ts'
import { ballotMsMax } from './limits.ts'
import { abandon, type Candidate, type Proposal, promise, propose } from './wire.ts'

export interface VoterParts {
  readonly epochs: Epochs
  /** Returns the documents whose content this node may still send or store, although it is not in a replica. */
  readonly inTransit: () => Iterable<string>
  /** Whether this node is handing documents over, or removing them from its store. */
  readonly isBusy: () => boolean
  readonly onClosed: () => void
}

interface Ballot {
  readonly coordinator: NodeId
  readonly proposal: Proposal
  /** The candidates that no member has excluded. Known from the promise on. */
  agreed: readonly Candidate[]
  readonly cancelExpiry: () => void
}

export class Voter {
  readonly #site: Site
  readonly #parts: VoterParts
  #ballot: Ballot | undefined

  constructor(site: Site, parts: VoterParts) {
    this.#site = site
    this.#parts = parts
    site.callee.serve(propose, (from, proposal, respond) => respond(this.#vote(from, proposal)))
    site.callee.serve(promise, (_, { epoch, excluded }, respond) => this.#promise(epoch, excluded, respond))
    site.callee.serve(abandon, (_, epoch, respond) => {
      if (this.round === epoch) this.close()
      respond(true)
    })
  }

  /** The epoch of the round whose outcome this node awaits. */
  get round(): number | undefined {
    return this.#ballot?.proposal.epoch
  }

  #vote(coordinator: NodeId, proposal: Proposal): Hash64[] | undefined {
    const site = this.#site
    const open = this.#ballot
    const isFree = open === undefined || (open.coordinator === coordinator && open.proposal.epoch === proposal.epoch)
    if (!isFree || proposal.epoch <= this.#parts.epochs.current || !this.#agreesWith(proposal)) return undefined
    this.#ballot ??= {
      coordinator,
      proposal,
      agreed: [],
      cancelExpiry: site.delays.after(ballotMsMax, () => this.close()),
    }
    const differing = proposal.candidates.filter((candidate) => !this.#has(candidate)).map(({ document }) => document)
    return [...new Set([...differing, ...this.#parts.inTransit()])].map(hashName)
  }

  #promise(epoch: number, excluded: readonly Hash64[], respond: Respond<boolean>): void {
    const ballot = this.#ballot
    if (ballot?.proposal.epoch !== epoch || !this.#agreesWith(ballot.proposal)) {
      respond()
      return
    }
    const names = new Set(excluded.map(hashText))
    ballot.agreed = ballot.proposal.candidates.filter(({ document }) => !names.has(hashText(hashName(document))))
    this.#parts.epochs.store({ promised: epoch }, () => respond(true))
  }

  #agreesWith({ members, version }: Proposal): boolean {
    const site = this.#site
    if (this.#parts.epochs.isStoring || this.#parts.isBusy() || site.isBlind) return false
    return version === site.layout.version && sameHash(members, hashOfMembers(site))
  }

  #has({ document, sum }: Candidate): boolean {
    return sameHash(sum, sumOfTombstones(this.#site, document) ?? ZERO)
  }

  /**
   * Removes the agreed tombstones from memory, now that an epoch has begun, and returns them. Keeping one is always
   * safe: it spreads again, and a later round removes it.
   */
  remove(epoch: number): IncarnationKey[] {
    const site = this.#site
    const ballot = this.#ballot
    if (ballot?.proposal.epoch !== epoch || ballot.proposal.version !== site.layout.version) return []
    const inTransit = new Set(this.#parts.inTransit())
    const keys = ballot.agreed
      .filter((candidate) => !inTransit.has(candidate.document) && this.#has(candidate))
      .flatMap(({ document }) => incarnationsFrom(site, firstOf(site, document)))
    const { index, residents } = site.parts.documents
    for (const key of keys) {
      const replica = index.find(key)
      if (replica !== undefined) residents.forget(replica)
    }
    return keys
  }

  close(): void {
    if (this.#ballot === undefined) return
    this.#ballot.cancelExpiry()
    this.#ballot = undefined
    this.#parts.onClosed()
  }
}
