/** Stores a node's roster, passes its addresses to the transports, and implements `NodeRoster`. */
import type { StopCheck } from '@joinery/sync/placement'
import {
  type DurableRoster,
  durableRosterOf,
  type MemberNews,
  type NodeEngine,
  type RosterEntry,
  type SyncState,
} from '@joinery/sync/replication'
import type { RosterSettings } from '../engine-options.ts'
import { NodeError } from '../errors.ts'
import type { NodeParts } from '../node-parts.ts'
import { Saver } from '../saver.ts'
import type { JoineryNode } from '../types.ts'
import { StoredRoster } from './stored-roster.ts'
import type { NodeRoster, RosterStatus } from './types.ts'

const POLL_MS = 20

const rosters: WeakMap<JoineryNode, RosterHost> = new WeakMap()

/** Returns the roster of a node from `startNode`. */
export function rosterOf(node: JoineryNode): NodeRoster {
  const roster = rosters.get(node)
  if (roster === undefined) throw new TypeError('expected a node from startNode()')
  return roster
}

/** Returns the number of lost shards for each node that has any. Cheaper than the status of the roster. */
export function lossesOf(node: JoineryNode): Map<string, number> {
  return (rosterOf(node) as RosterHost).losses()
}

export class RosterHost implements NodeRoster {
  readonly saver: Saver
  readonly #node: NodeParts
  readonly #stored: StoredRoster
  #engine!: NodeEngine
  /** Whether the addresses of members may have changed since the transports were last updated. */
  #hasNewAddresses = false

  static async open(node: NodeParts): Promise<RosterHost> {
    const { store, observer } = node.options
    return new RosterHost(node, await StoredRoster.open(store, (error) => observer?.storeFailed?.(error)))
  }

  private constructor(node: NodeParts, stored: StoredRoster) {
    this.#node = node
    this.#stored = stored
    // A restored store must stay recognizable after another restart, or it could pass a fence as a new one.
    this.saver = new Saver(node.options, () => stored.save(this.#roster.isRestored ? [] : this.#roster.entries))
  }

  engineOptions(address: string): RosterSettings {
    return { address, entries: this.#stored.loaded, onChange: (entry, before) => this.#changed(entry, before) }
  }

  /** Call this before the engine gets its first input. */
  attach(node: JoineryNode, engine: NodeEngine): void {
    this.#engine = engine
    rosters.set(node, this)
    for (const entry of this.#stored.loaded) this.#locate(entry)
  }

  get #roster(): DurableRoster {
    return durableRosterOf(this.#engine) as DurableRoster
  }

  #changed(entry: RosterEntry, before: RosterEntry | undefined): void {
    this.#locate(entry)
    void this.saver.save()
    // The addresses of the membership take precedence.
    this.membersChanged()
    this.#node.options.observer?.roster?.(entry, before)
  }

  membersChanged(): void {
    this.#hasNewAddresses = true
  }

  /** Call this before each message is sent. */
  updateAddresses(): void {
    if (!this.#hasNewAddresses) return
    this.#hasNewAddresses = false
    for (const member of this.#engine.members()) this.#locate(member)
  }

  #locate({ node, address }: Pick<RosterEntry, 'node' | 'address'>): void {
    if (address !== '') this.#node.transports.locate(node, address)
  }

  get state(): SyncState {
    return this.#roster.state
  }

  status(): RosterStatus {
    const up = new Set(
      this.#engine.members().flatMap(({ node, state }) => (state === 'alive' || state === 'suspect' ? node : [])),
    )
    const { contacts } = this.#roster
    const matchOf = (ms: number | undefined) => ms !== undefined && { matchedSecondsAgo: ms / 1000 }
    const nodes = this.#roster.entries
      .filter(({ hasLeft }) => !hasLeft)
      .map(({ node, region, address, storeId, state, generation, lostShards }) => ({
        node,
        region,
        address,
        ...(state !== 'unknown' && { storeId, hasSynced: state === 'synced' }),
        storesReplaced: generation,
        lostShards,
        isUp: up.has(node),
        downSeconds: contacts.downMs(node) / 1000,
        ...matchOf(contacts.sinceMatchMs(node)),
      }))
    return { state: this.state, nodes: nodes.sort((a, b) => (a.node < b.node ? -1 : 1)) }
  }

  /** Returns the members, and as dead ones the nodes of the roster that have not been heard of since the start. */
  members(): MemberNews[] {
    const members = this.#engine.members()
    const known = new Set(members.map(({ node }) => node))
    const silent = this.#roster.others.filter(({ node }) => !known.has(node))
    return [
      ...members,
      ...silent.map(({ node, region, address }) => ({ node, region, address, incarnation: 0, state: 'dead' as const })),
    ]
  }

  async caughtUp(timeoutMs: number): Promise<boolean> {
    const { scheduler } = this.#node.options
    const untilMs = scheduler.nowMs() + timeoutMs
    const isCurrent = (): boolean => this.state === 'synced' || this.state === 'standalone'
    while (!isCurrent() && this.state !== 'fenced' && scheduler.nowMs() < untilMs)
      await new Promise<void>((resolve) => scheduler.after(POLL_MS, resolve))
    return isCurrent()
  }

  async checkStop(): Promise<StopCheck> {
    const { promise, resolve: onResult } = Promise.withResolvers<StopCheck>()
    await this.#node.ask((ticket) => ({ type: 'check-stop', ticket, onResult }), false)
    return await promise
  }

  losses(): Map<string, number> {
    const losers = this.#roster.entries.filter(({ lostShards, hasLeft }) => lostShards > 0 && !hasLeft)
    return new Map(losers.map(({ node, lostShards }) => [node, lostShards]))
  }

  async forget(node: string): Promise<void> {
    const { options, transports } = this.#node
    if (!this.#roster.entries.some((entry) => entry.node === node)) {
      throw new NodeError('NODE_REQUEST_INVALID', `the roster has no node ${JSON.stringify(node)}`)
    }
    if (node === options.node || transports.peers().some((peer) => peer.node === node)) {
      throw new NodeError('NODE_REQUEST_INVALID', `${JSON.stringify(node)} is running: stop it first`)
    }
    this.#node.take({ type: 'forget', node })
    await this.saver.save()
  }

  async acceptLoss(): Promise<void> {
    this.#node.take({ type: 'accept-loss' })
    await this.saver.save()
  }
}
