/** All nodes that have ever belonged to the cluster, and whether this one has their data. See DESIGN.md. */
import type { Context } from '../context.ts'
import { hashText, sameHash } from '../hash64.ts'
import type { Membership } from '../membership/membership.ts'
import type { MemberNews, NodeId, RosterEntry, RosterMessage } from '../messages/messages.ts'
import type { RosterOptions } from '../ports.ts'
import { Contacts } from './contacts.ts'
import { Entries, isOtherStore, isPlausible } from './entries.ts'
import { Exchange } from './exchange.ts'

/** Tells whether a node's data can be taken for that of its cluster. */
export type SyncState =
  /** The node has caught up with its cluster since it started, or has founded it. */
  | 'synced'
  /** The node has synced before, but may lack what was written while it was not running. */
  | 'catching-up'
  /** The node knows of no cluster that has other data. */
  | 'standalone'
  /** The node belongs to a cluster whose data it has not received yet. */
  | 'never-synced'
  /** Like `never-synced`, and the cluster knew this node with another store. */
  | 'copies-lost'
  /** The cluster has removed tombstones without this node, and so no longer replicates with it. */
  | 'fenced'

/** Whether a node in this state must refuse reads and writes: it may lack any data, or cannot replicate its own. */
export function isUnfit(state: SyncState): boolean {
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

export class DurableRoster {
  readonly contacts: Contacts
  readonly #context: Context
  readonly #options: RosterOptions
  readonly #membership: Membership
  readonly #entries: Entries
  readonly #exchange: Exchange
  /** Whether this node has been fetching the data of a former store since it started. */
  wasReplaced = false
  /** Whether some shard of this node has yet to match a peer's since the start. `CatchUp` ends that. */
  isCatchingUp = true
  #startedWithoutRoster = false
  #fencedBy: NodeId | undefined
  #onChange: (() => void) | undefined

  constructor(context: Context, options: RosterOptions, membership: Membership) {
    this.#context = context
    this.#options = options
    this.#membership = membership
    this.contacts = new Contacts(context)
    this.#entries = new Entries(context)
    this.#exchange = new Exchange(context, this.#entries, membership)
  }

  get dueMs(): number {
    return this.#exchange.dueMs
  }

  wake(): void {
    const { state } = this.#own
    if (state !== 'synced' && state !== this.#unsynced) this.#describe({ state: this.#unsynced })
    this.#exchange.wake()
  }

  /** All entries, including this node's and those of nodes that have left. */
  get entries(): readonly RosterEntry[] {
    return this.#entries.all()
  }

  entryOf(node: NodeId): RosterEntry | undefined {
    return this.#entries.get(node)
  }

  /** Sets the function that is called whenever an entry changes. */
  watch(onChange: () => void): void {
    this.#onChange = onChange
  }

  /** Records that a node has removed tombstones without this one. */
  setFencedBy(node: NodeId | undefined): void {
    this.#fencedBy = node
  }

  /** A stranger that has removed tombstones by itself must not make a whole cluster unready. */
  get #isFenced(): boolean {
    if (this.#fencedBy === undefined) return false
    const isMember = this.others.some(({ node, state }) => node === this.#fencedBy && state !== 'unknown')
    return isMember || !this.others.some(({ node, state }) => state !== 'unknown' && this.#membership.roster.has(node))
  }

  /** Whether this node has synced at some time with its present store. */
  get hasSynced(): boolean {
    return this.#own.state === 'synced'
  }

  /** Whether the store has documents that no roster accounts for, as a restored one has, and has not synced since. */
  get isRestored(): boolean {
    return this.#startedWithoutRoster && !this.hasSynced
  }

  get state(): SyncState {
    if (this.#isFenced) return 'fenced'
    if (this.hasSynced) return this.isCatchingUp ? 'catching-up' : 'synced'
    const joins = this.#options.joins()
    const others = this.others
    const isJoined = joins === 'pending' || others.some(({ state }) => state === 'synced' || joins === 'reached')
    if (!isJoined) return 'standalone'
    return this.#own.generation > 0 ? 'copies-lost' : 'never-synced'
  }

  start(hasData: boolean): void {
    const { node, region, address = '' } = this.#context.options
    const { entries, storeId } = this.#options
    const stored = entries.find((entry) => entry.node === node)
    const own = stored?.storeId === storeId ? stored : undefined
    // A copy of the store, or a node that has left, must not dial the cluster by itself.
    if (own !== undefined) for (const entry of own.hasLeft ? [own] : [own, ...entries]) this.#entries.set(entry)
    this.#startedWithoutRoster = own === undefined && hasData
    const state = own?.state === 'synced' ? 'synced' : this.#unsynced
    if (own === undefined) this.#set({ ...UNDESCRIBED, node, region, address, storeId, state, revision: 1 })
    else this.#describe({ region, address, state, hasLeft: false })
    this.wasReplaced = state !== 'synced' && this.#own.generation > 0
    for (const entry of this.others) this.#expect(entry)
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
    if (state === 'alive') this.contacts.found(node)
    else if (this.#entries.get(node)?.hasLeft === false) this.contacts.lost(node)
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
    if (own.state !== 'synced') this.#found()
    if ((wantsReply || own !== this.#own) && !sameHash(digest, this.#entries.digest)) this.#exchange.send(from, false)
    this.#meet(from)
  }

  /** Records that this node has all common documents that a peer had. Two empty nodes can only found a cluster. */
  received(peer: NodeId): void {
    if (this.hasSynced) return
    const isSource = this.#entries.get(peer)?.state === 'synced'
    if (!isSource && !(this.#options.joins() === 'reached' && this.#areAllOthers(['new']))) return
    this.#describe({ state: 'synced' })
    this.#exchange.announce(peer)
  }

  /** A node that others join, and that has joined none, founds the cluster unless one of them has synced before. */
  #found(): void {
    const isFounder = this.#options.joins() === 'none' && this.#areAllOthers(['joining', 'new'])
    this.#describe({ state: isFounder ? 'synced' : this.#unsynced })
    if (isFounder && !this.#startedWithoutRoster) this.isCatchingUp = false
  }

  /** Disregards nodes that are down and never described themselves. */
  #areAllOthers(states: readonly RosterEntry['state'][]): boolean {
    const others = this.others.filter(({ node, state }) => state !== 'unknown' || this.#membership.roster.has(node))
    return others.length > 0 && others.every(({ state }) => states.includes(state))
  }

  #meet(node: NodeId): void {
    const entry = this.#entries.get(node)
    if (entry !== undefined && !entry.hasLeft) this.#membership.meet(entry)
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
    if (entry.hasLeft) this.contacts.forget(entry.node)
    else this.#expect(entry)
    this.#options.onChange(entry, before)
    this.#exchange.changed()
    this.#onChange?.()
  }

  #expect({ node }: RosterEntry): void {
    if (node !== this.#context.options.node && !this.#membership.roster.has(node)) this.contacts.lost(node)
  }

  /** The entries of the other nodes that have not left. */
  get others(): RosterEntry[] {
    return this.#entries.all().filter((entry) => entry !== this.#own && !entry.hasLeft)
  }

  get #unsynced(): RosterEntry['state'] {
    return this.#options.joins() === 'pending' ? 'joining' : 'new'
  }

  get #own(): RosterEntry {
    return this.#entries.get(this.#context.options.node) as RosterEntry
  }
}
