/** Finds a document that this node owns. If it is absent from a shard that is still arriving, fetches it first. */
import type { DocumentReplica } from '../documents/replica.ts'
import { type IncarnationKey, type NodeId, repairMessage } from '../messages/messages.ts'
import type { Respond } from './callee.ts'
import { PlacementError } from './errors.ts'
import { silenceMsMax } from './limits.ts'
import { type Current, currentOf, firstOf, incarnationsFrom, whenStored } from './replicas.ts'
import type { Reports } from './reports.ts'
import type { Site } from './site.ts'
import { gather } from './tasks.ts'
import { type Content, copy, lacks } from './wire.ts'

/** How often to check whether the store has finished dropping a document that has returned. */
const DROP_POLL_MS = 50

export interface Found extends Current {
  /** The nodes that may have an absent document, but could not be asked. */
  readonly silent: readonly NodeId[]
  /** Whether they may have its only copies, because no reachable node has all of its slice. */
  readonly isStranded: boolean
}

export type Doubt = Pick<Found, 'silent' | 'isStranded'>

const NO_DOUBT: Doubt = { silent: [], isStranded: false }

/** Receives a document that is in memory or absent, or undefined if this node does not own it. */
type OnFound = (found: Found | undefined) => void

export function absenceError(document: string, silent: readonly NodeId[]): PlacementError {
  const name = JSON.stringify(document)
  if (silent.length === 0) return new PlacementError('PLACEMENT_MISSING', `there is no document ${name}`)
  return new PlacementError(
    'PLACEMENT_NO_OWNER',
    `${name} was not found, but may be on unreachable nodes: ${silent.join(', ')}`,
  )
}

export class Finder {
  readonly #site: Site
  readonly #reports: Reports
  /** The callers that wait for each document that is being fetched. */
  readonly #searches = new Map<string, OnFound[]>()

  constructor(site: Site, reports: Reports) {
    this.#site = site
    this.#reports = reports
    site.callee.serve(copy, (from, document, respond) => this.#copy(from, document, respond))
    site.callee.serve(lacks, (_, document, respond) => respond(this.#lacks(document)))
  }

  /** The number of documents that are being fetched. */
  get searches(): number {
    return this.#searches.size
  }

  documents(): Iterable<string> {
    return this.#searches.keys()
  }

  /** @param doubt the result of a search under the current layout. */
  find(document: string, then: OnFound, doubt?: Doubt): void {
    const site = this.#site
    const waiting = this.#searches.get(document)
    if (waiting !== undefined) waiting.push(then)
    else if (!site.owns(site.layout.shardOf(document))) then(undefined)
    else if (site.dropping.has(document)) site.delays.after(DROP_POLL_MS, () => this.find(document, then))
    else this.#findOwned(document, then, doubt)
  }

  #findOwned(document: string, then: OnFound, doubt: Doubt | undefined): void {
    const { index, residents } = this.#site.parts.documents
    const current = currentOf(this.#site, document)
    const replica = index.peek(current.key)
    if (replica !== undefined && !residents.isReady(replica))
      residents.whenLoaded(replica, () => this.find(document, then))
    else if (!current.exists && doubt === undefined && this.#site.layout.wasPlaced(document))
      this.#search(document, then)
    else then({ ...current, ...((!current.exists && doubt) || NO_DOUBT) })
  }

  #search(document: string, then: OnFound): void {
    const { layout, delays } = this.#site
    const sources = this.#reports.sourcesOf(layout.shardOf(document))
    const waiting = [then]
    this.#searches.set(document, waiting)
    const finish = (doubt: Doubt): void => {
      this.#searches.delete(document)
      for (const each of waiting) this.find(document, each, layout === this.#site.layout ? doubt : undefined)
    }
    this.#fetchAll(sources, document, (answered) => {
      const silent = sources.filter((_, i) => !answered[i])
      this.#weigh(document, silent, (doubt) => delays.after(0, () => finish(doubt)))
    })
  }

  /** Returns whether a document certainly does not exist. Declines while a record may be missing. */
  #lacks(document: string): boolean | undefined {
    const { isBlind, coverage } = this.#site
    if (!isBlind && coverage.hasSliceOf(document)) return !currentOf(this.#site, document).exists
    return coverage.isUpgrading ? undefined : false
  }

  /** Silent nodes do not matter if this node, or one that responds, has all of the document's slice. */
  #weigh(document: string, silent: readonly NodeId[], then: (doubt: Doubt) => void): void {
    const site = this.#site
    const isCertain = (): boolean => site.coverage.hasSliceOf(document) || currentOf(site, document).exists
    if (silent.length === 0 || isCertain()) {
      then(NO_DOUBT)
      return
    }
    const others = site.others().filter((node) => site.isResponsive(node) && !silent.includes(node))
    gather<NodeId, boolean | 'unrecorded'>(
      others,
      (node, done) =>
        site.caller.call(node, lacks, document, (answer, isDeclined) =>
          done(isDeclined ? 'unrecorded' : answer === true),
        ),
      (answers) => {
        // A store from placement version 1 has no record, and that must not keep documents from being created.
        const isStranded = !answers.includes('unrecorded') && !site.coverage.isUpgrading
        then(answers.includes(true) || isCertain() ? NO_DOUBT : { silent, isStranded })
      },
    )
  }

  /** Once one node has delivered the document, the others get little more time, or the slowest link would decide. */
  #fetchAll(sources: readonly NodeId[], document: string, then: (answered: boolean[]) => void): void {
    const { caller, delays, parts } = this.#site
    const calls: (() => void)[] = []
    const giveUp = (): void => {
      if (currentOf(this.#site, document).exists) for (const cancel of calls) cancel()
    }
    const fetch = (node: NodeId, done: (isStored: boolean) => void): void => {
      const take = (contents: readonly Content[] | undefined): void => {
        if (contents === undefined || contents.length === 0) done(contents !== undefined)
        else {
          const lives = contents.map(({ key, ...rest }) => ({ ...key, ...rest }))
          parts.receiver.receive(node, repairMessage(lives, false), done)
          delays.after(silenceMsMax, giveUp)
        }
      }
      if (this.#site.isResponsive(node)) calls.push(caller.call(node, copy, document, take))
      else done(false)
    }
    gather(sources, fetch, then)
  }

  #copy(from: NodeId, document: string, respond: Respond<readonly Content[]>): void {
    const site = this.#site
    const isAdmitted = site.admits(from, site.layout.shardOf(document))
    gather<IncarnationKey, Content | undefined>(
      incarnationsFrom(site, firstOf(site, document)),
      (key, done) =>
        isAdmitted ? whenStored(site, key, (replica) => done(replica && contentOf(replica))) : done(undefined),
      (contents) => respond(contents.every((content) => content !== undefined) ? contents : undefined),
    )
  }
}

/** Returns all of a loaded replica, or undefined if it cannot be sent. */
export function contentOf({ key, tombstone, histories, condition, isPrivate }: DocumentReplica): Content | undefined {
  if (tombstone !== undefined) return { key, ended: true, parts: [tombstone] }
  const parts =
    condition === 'damaged' || isPrivate ? undefined : (histories?.parts() ?? histories?.changesBeyond(new Map()))
  return parts && { key, ended: false, parts }
}
