/** All nodes that have ever belonged to the cluster, and whether this one has their data. See DESIGN.md. */
import type { Context } from '../context.ts'
import type { DocumentIndex } from '../documents/document-index.ts'
import { type Hash64, hashText, sameHash } from '../hash64.ts'
import type { Membership } from '../membership/membership.ts'
import type { MemberNews, NodeId, RosterEntry, RosterMessage } from '../messages/messages.ts'
import type { RosterOptions } from '../ports.ts'
import { Entries, isOtherStore, isPlausible } from './entries.ts'
import { Exchange } from './exchange.ts'
import { FirstSync } from './first-sync.ts'

/** Tells whether a node's data can be taken for that of its cluster. */
export type SyncState =
  /** The node has caught up with its cluster at least once, or has founded it. It may have fallen behind since. */
  | 'synced'
  /** The node knows of no cluster that has other data. */
  | 'standalone'
  /** The node belongs to a cluster whose data it has not received yet. */
  | 'never-synced'
  /** Like `never-synced`, and the cluster knew this node with another store. */
  | 'copies-lost'
  /** The cluster has removed tombstones without this node, and so no longer replicates with it. */
  | 'fenced'

/** Whether a node in this state may lack any of its cluster's data. */
export function isBehind(state: SyncState): boolean {
  return state === 'never-synced' || state === 'copies-lost' || state === 'fenced'
}

const UNDESCRIBED = {
  storeId: '',
  generation: 0,
  revision: 0,
  state: 'unknown',
  hasLeft: false,
  lostShards: 0,
} as const

type Address = Pick<MemberNews, 'node' | 'region' | 'address'>

interface RosterParts {
  readonly index: DocumentIndex
  readonly membership: Membership
  /** Starts an anti-entropy comparison. */
  readonly compare: (peer: NodeId) => void
}

export class DurableRoster {
  readonly #context: Context
  readonly #options: RosterOptions
  readonly #parts: RosterParts
  readonly #entries: Entries
  readonly #exchange: Exchange
  readonly #firstSync: FirstSync
  /** Whether this node has been fetching the data of a former store since it started. */
  wasReplaced = false
  #fencedBy: NodeId | undefined

  constructor(context: Context, options: RosterOptions, parts: RosterParts) {
    this.#context = context
    this.#options = options
    this.#parts = parts
    this.#entries = new Entries(context)
    this.#exchange = new Exchange(context, this.#entries, parts.membership)
    this.#firstSync = new FirstSync(context, parts.compare)
  }

  get dueMs(): number {
    return Math.min(this.#exchange.dueMs, this.#firstSync.dueMs)
  }

  wake(): void {
    const { state } = this.#own
    if (state !== 'synced' && state !== this.#unsynced) this.#describe({ state: this.#unsynced })
    this.#exchange.wake()
    this.#firstSync.wake()
  }

  /** All entries, including this node's and those of nodes that have left. */
  get entries(): readonly RosterEntry[] {
    return this.#entries.all()
  }

  entryOf(node: NodeId): RosterEntry | undefined {
    return this.#entries.get(node)
  }

  /** Records that a node has removed tombstones without this one. */
  setFencedBy(node: NodeId | undefined): void {
    this.#fencedBy = node
  }

  /** A stranger that has removed tombstones by itself must not make a whole cluster unready. */
  get #isFenced(): boolean {
    if (this.#fencedBy === undefined) return false
    const isMember = this.#others().some(({ node, state }) => node === this.#fencedBy && state !== 'unknown')
    return (
      isMember ||
      !this.#others().some(({ node, state }) => state !== 'unknown' && this.#parts.membership.roster.has(node))
    )
  }

  get state(): SyncState {
    if (this.#isFenced) return 'fenced'
    if (this.#own.state === 'synced') return 'synced'
    const joins = this.#options.joins()
    const others = this.#others()
    const isJoined = joins === 'pending' || others.some(({ state }) => state === 'synced' || joins === 'reached')
    if (!isJoined) return 'standalone'
    return this.#own.generation > 0 ? 'copies-lost' : 'never-synced'
  }

  /** @param hasData whether the store has documents. Without a roster, it is from a backup or an older version. */
  start(hasData: boolean): void {
    const { node, region, address = '' } = this.#context.options
    const { entries, storeId } = this.#options
    const stored = entries.find((entry) => entry.node === node)
    const own = stored?.storeId === storeId ? stored : undefined
    // A copy of the store, or a node that has left, must not dial the cluster by itself.
    if (own !== undefined) for (const entry of own.hasLeft ? [own] : [own, ...entries]) this.#entries.set(entry)
    const state = (stored ? stored.state === 'synced' : hasData) ? 'synced' : this.#unsynced
    if (own === undefined) this.#set({ ...UNDESCRIBED, node, region, address, storeId, state, revision: 1 })
    else this.#describe({ region, address, state, hasLeft: false })
    this.wasReplaced = state !== 'synced' && this.#own.generation > 0
    this.#exchange.start()
  }

  /** Records a node that is connected. Unlike news of the membership, this cannot be out of date. */
  connected({ node, region, address }: Address): void {
    if (node === this.#own.node) return
    const known = this.#entries.get(node)
    const isThere = address === '' || known?.address.split(' ').includes(address)
    if (known === undefined) this.#set({ ...UNDESCRIBED, node, region, address })
    else if (known.hasLeft || known.region !== region || !isThere) {
      this.#set({
        ...known,
        region,
        address: isThere ? known.address : address,
        hasLeft: false,
        revision: known.revision + 1,
      })
    }
    this.#exchange.announce(node)
  }

  memberChanged({ node, region, address, state }: MemberNews): void {
    if (state === 'left') this.forget(node)
    else if (this.#entries.get(node) === undefined) this.#set({ ...UNDESCRIBED, node, region, address })
  }

  /** Records that another node has left. If it still runs, it contradicts that. */
  forget(node: NodeId): void {
    const known = this.#entries.get(node)
    if (known !== undefined && known !== this.#own) this.#set({ ...known, hasLeft: true })
  }

  leave(): void {
    this.#describe({ hasLeft: true })
  }

  addLostShards(count: number): void {
    this.#describe({ lostShards: this.#own.lostShards + count })
  }

  acceptLoss(): void {
    this.#describe({ lostShards: 0 })
  }

  announced(from: NodeId, digest: string): void {
    if (digest !== hashText(this.#entries.digest)) this.#exchange.send(from, true)
    this.#meet(from)
  }

  receive(from: NodeId, { digest, wantsReply, entries }: RosterMessage): void {
    const own = this.#own
    for (const entry of entries) this.#take(entry)
    if (own.state !== 'synced') this.#describe({ state: this.#isFounder() ? 'synced' : this.#unsynced })
    if ((wantsReply || own !== this.#own) && !sameHash(digest, this.#entries.digest)) this.#exchange.send(from, false)
    if (this.#own.state !== 'synced') this.#firstSync.compareSoon(from)
    this.#meet(from)
  }

  /** Takes a peer's digest of the common documents. `count` is absent from the confirmation of an equal digest. */
  compared(peer: NodeId, root: Hash64, count?: number): void {
    if (this.#own.state === 'synced') return
    const { common } = this.#parts.index
    const isEqual = sameHash(root, common.root)
    const isSynced = this.#isSource(peer)
      ? isEqual || (count !== undefined && this.#firstSync.isCaughtUp(common.count, count))
      : isEqual && this.#options.joins() === 'reached' && this.#areAllOthers(['new'])
    if (!isSynced) return
    this.#describe({ state: 'synced' })
    this.#exchange.announce(peer)
  }

  repaired(by: NodeId): void {
    if (this.#own.state !== 'synced' && by !== this.#own.node) this.#firstSync.repaired(by)
  }

  /** Whether a peer has the data of the cluster. Asks one that has not described itself. */
  #isSource(peer: NodeId): boolean {
    const state = this.#entries.get(peer)?.state
    if (state === 'unknown') this.#exchange.announce(peer)
    return state === 'synced'
  }

  /** A node that others join, and that has joined none, founds the cluster unless one of them has synced before. */
  #isFounder(): boolean {
    return this.#options.joins() === 'none' && this.#areAllOthers(['joining', 'new'])
  }

  /** Disregards nodes that are down and never described themselves. */
  #areAllOthers(states: readonly RosterEntry['state'][]): boolean {
    const others = this.#others().filter(
      ({ node, state }) => state !== 'unknown' || this.#parts.membership.roster.has(node),
    )
    return others.length > 0 && others.every(({ state }) => states.includes(state))
  }

  #meet(node: NodeId): void {
    const entry = this.#entries.get(node)
    if (entry !== undefined && !entry.hasLeft) this.#parts.membership.meet(entry)
  }

  #take(entry: RosterEntry): void {
    const known = this.#entries.get(entry.node)
    if (!isPlausible(entry, known)) return
    if (known === this.#own) this.#hearOfSelf(entry)
    else if (known === undefined || this.#entries.isNewer(entry, known)) this.#set(entry)
  }

  #hearOfSelf(entry: RosterEntry): void {
    const own = this.#own
    const { generation, revision } = entry
    if (generation >= own.generation && isOtherStore(entry, own)) {
      this.wasReplaced = true
      this.#set({ ...own, generation: generation + 1, state: this.#unsynced })
    } else if (!own.hasLeft && this.#entries.isNewer(entry, own)) {
      const same = { ...own, generation, revision }
      this.#set(this.#entries.isSame(same, entry) ? same : { ...same, revision: revision + 1 })
    }
  }

  #describe(change: Partial<RosterEntry>): void {
    const own = this.#own
    const isChanged = (Object.keys(change) as (keyof RosterEntry)[]).some((name) => change[name] !== own[name])
    if (isChanged) this.#set({ ...own, ...change, revision: own.revision + 1 })
  }

  #set(entry: RosterEntry): void {
    const before = this.#entries.get(entry.node)
    if (!this.#entries.set(entry)) return
    this.#options.onChange(entry, before)
    this.#exchange.changed()
  }

  #others(): RosterEntry[] {
    return this.#entries.all().filter((entry) => entry !== this.#own && !entry.hasLeft)
  }

  get #unsynced(): RosterEntry['state'] {
    return this.#options.joins() === 'pending' ? 'joining' : 'new'
  }

  get #own(): RosterEntry {
    return this.#entries.get(this.#context.options.node) as RosterEntry
  }
}
