/** What this node has measured of its links to other members, and what they report about theirs. */
import type { LinkCost, NodeId, RegionCost } from '../messages/messages.ts'
import type { Roster } from '../roster.ts'
import { cheaper, costOf, LOST_AFTER_MS } from './link-cost.ts'

interface Link {
  /** Recent round-trip times, undefined for lost pings. */
  readonly samples: (number | undefined)[]
  cost?: LinkCost | undefined
  report: readonly RegionCost[]
  pingsSinceReport: number
}

const SAMPLES_MAX = 16
/** A report expires after this many pings without a new one: its sender is down. */
const REPORT_PINGS_MAX = 3

export class Links {
  readonly #lossMs: number
  readonly #links = new Map<NodeId, Link>()
  /** Unanswered pings by sequence number, oldest first. */
  readonly #pings = new Map<number, { readonly link: Link; readonly sentMs: number }>()
  readonly #watched = new Set<NodeId>()
  /** Increases whenever a cost or a report may have changed. */
  version = 0

  /** @param retryMs how long a lost push is delayed. Costs are round trips, so a loss counts twice that. */
  constructor(retryMs: number) {
    this.#lossMs = 2 * retryMs
  }

  pinged(node: NodeId, sequence: number, nowMs: number): void {
    this.#countLosses(nowMs)
    const link = this.#links.get(node) ?? { samples: [], report: [], pingsSinceReport: 0 }
    this.#links.set(node, link)
    this.#pings.set(sequence, { link, sentMs: nowMs })
    link.pingsSinceReport += 1
    if (link.pingsSinceReport > REPORT_PINGS_MAX) this.reported(node, [])
  }

  answered(node: NodeId, sequence: number, nowMs: number): void {
    this.#countLosses(nowMs)
    const ping = this.#pings.get(sequence)
    if (ping === undefined || ping.link !== this.#links.get(node)) return
    this.#pings.delete(sequence)
    this.#record(ping.link, nowMs - ping.sentMs)
  }

  reported(node: NodeId, report: readonly RegionCost[]): void {
    const link = this.#links.get(node)
    if (link === undefined) return
    link.report = report
    link.pingsSinceReport = 0
    this.version += 1
  }

  forget(node: NodeId): void {
    this.#links.delete(node)
    this.#watched.delete(node)
    this.version += 1
  }

  /** Requests an extra ping of a member that a route depends on. */
  watch(node: NodeId): void {
    if (this.#links.has(node)) this.#watched.add(node)
  }

  /** Removes and returns the member that has waited longest for its extra ping. */
  takeWatched(): NodeId | undefined {
    const [node] = this.#watched
    if (node !== undefined) this.#watched.delete(node)
    return node
  }

  costTo(node: NodeId): LinkCost | undefined {
    return this.#links.get(node)?.cost
  }

  /** Returns the cost that a member reported for its best link to a region. */
  costFrom(node: NodeId, region: string): LinkCost | undefined {
    return this.#links.get(node)?.report.find((each) => each.region === region)
  }

  /** Returns the cost of this node's best link to a region. */
  bestTo(roster: Roster, region: string): LinkCost | undefined {
    return roster
      .nodesOf(region)
      .map((node) => this.costTo(node))
      .reduce(cheaper, undefined)
  }

  #countLosses(nowMs: number): void {
    for (const [sequence, { link, sentMs }] of this.#pings) {
      if (nowMs - sentMs < LOST_AFTER_MS) return
      this.#pings.delete(sequence)
      this.#record(link, undefined)
    }
  }

  #record(link: Link, roundTripMs: number | undefined): void {
    link.samples.push(roundTripMs)
    if (link.samples.length > SAMPLES_MAX) link.samples.shift()
    link.cost = costOf(link.samples, this.#lossMs)
    this.version += 1
  }
}
