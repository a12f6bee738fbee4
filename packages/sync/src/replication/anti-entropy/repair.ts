/**
 * The third step of a comparison: two nodes compare frontiers per document, and each sends what the other is missing.
 * The exchange is stateless: replies depend only on the received frontiers and local data, so any message may be lost.
 */
import type { ActorId } from '@joinery/core'
import type { Context } from '../context.ts'
import type { Documents } from '../documents/documents.ts'
import type { DocumentReplica } from '../documents/replica.ts'
import { PACKET_BYTES_MAX, PART_BYTES_MAX, packed } from '../gossip/packets.ts'
import type {
  FrontierEntry,
  FrontiersMessage,
  IncarnationChanges,
  IncarnationFrontier,
  NodeId,
  WantMessage,
} from '../messages/messages.ts'
import { repairMessage } from '../messages/messages.ts'
import type { RepairBudget } from './budget.ts'
import { lackingOf, wantedOf } from './lacking.ts'
import type { Transfers } from './transfers.ts'

/** Maximum messages per reply. The peer requests the rest after it has stored these. */
const ANSWER_PACKETS_MAX = 4

/** Delay before rechecking a document that was too large to send. */
const TOO_LARGE_MS = 600_000

const NOTHING_KNOWN: ReadonlyMap<string, FrontierEntry> = new Map()

export interface RepairParts {
  readonly documents: Documents
  readonly transfers: Transfers
  readonly budget: RepairBudget
  /** Called when the two nodes differ, so that they compare again soon. */
  readonly differs: () => void
  /** Called when a peer's frontier shows that it has stored an actor's changes up to `entry`. */
  readonly shown: (replica: DocumentReplica, entry: FrontierEntry, by: NodeId) => void
}

export class Repair {
  readonly #context: Context
  readonly #parts: RepairParts
  /** The time at which each document was found to be too large to send. */
  readonly #tooLarge = new WeakMap<DocumentReplica, number>()

  constructor(context: Context, parts: RepairParts) {
    this.#context = context
    this.#parts = parts
  }

  /** The frontier of a replica, in pages that fit into messages. */
  frontier(replica: DocumentReplica): IncarnationFrontier[] {
    const { key } = replica
    if (replica.tombstone !== undefined) return [{ ...key, ended: true, entries: [], after: '', through: '' }]
    const { vectorEntriesMax } = this.#context.limits
    const pages = packed(replica.entries(), [vectorEntriesMax, PACKET_BYTES_MAX], (entry) => [1, entryBytes(entry)])
    return pages.map((entries, i) => {
      const after = pages[i - 1]?.at(-1)?.actor ?? ''
      const through = i < pages.length - 1 ? (entries.at(-1)?.actor ?? '') : ''
      return { ...key, ended: false, entries, after, through }
    })
  }

  /** Sends frontiers, reading each as soon as its replica loads, because the replicas may not all fit in memory. */
  sendFrontiers(to: NodeId, replicas: readonly DocumentReplica[], options: Partial<FrontiersMessage> = {}): void {
    const pages: IncarnationFrontier[] = []
    let left = replicas.length
    if (left === 0) this.#sendFrontiers(to, pages, options)
    for (const replica of replicas) {
      this.#parts.documents.residents.whenLoaded(replica, () => {
        pages.push(...this.frontier(replica))
        left -= 1
        if (left === 0) this.#sendFrontiers(to, pages, options)
      })
    }
  }

  #sendFrontiers(to: NodeId, pages: readonly IncarnationFrontier[], options: Partial<FrontiersMessage>): void {
    const { complete = false, answer = false, unknown = [] } = options
    const { messageLivesMax, vectorEntriesMax } = this.#context.limits
    const groups = packed(pages, [messageLivesMax, vectorEntriesMax, PACKET_BYTES_MAX], (page) => [
      1,
      page.entries.length,
      frontierBytes(page),
    ])
    groups.forEach((incarnations, i) => {
      const head = i === 0 ? unknown.slice(0, messageLivesMax - 1) : []
      const isComplete = complete && groups.length === 1
      this.#context.send(
        to,
        { kind: 'frontiers', complete: isComplete, answer, unknown: head, lives: incarnations },
        'repair',
      )
    })
  }

  /** Compares a peer's frontiers with the local ones. */
  receive(from: NodeId, message: FrontiersMessage): void {
    const { index } = this.#parts.documents
    const named = new Set<DocumentReplica>()
    const wanted: IncarnationFrontier[] = []
    let left = message.lives.length
    const done = (): void => {
      left -= 1
      if (left > 0 || message.answer) return
      this.#ask(from, wanted)
    }
    for (const theirs of message.lives) {
      const replica = index.find(theirs)
      const isWelcome = this.#context.distribution.accepts(theirs, theirs.ended)
      if (replica === undefined) {
        if (isWelcome) wanted.push({ ...theirs, ended: false, entries: [], after: '', through: '' })
        done()
        continue
      }
      named.add(replica)
      this.#parts.documents.residents.whenLoaded(replica, () => {
        if (this.#compare(from, replica, theirs) && isWelcome) wanted.push(...this.frontier(replica))
        done()
      })
    }
    if (message.answer) return
    const { messageLivesMax } = this.#context.limits
    const unnamed = message.complete
      ? index.others(named, messageLivesMax)
      : message.unknown.flatMap((item) => index.ofItem(item) ?? []).filter((replica) => !named.has(replica))
    if (unnamed.length > 0) this.sendFrontiers(from, unnamed)
  }

  /** Requests missing changes by sending the local frontiers, which are empty for unknown documents. */
  #ask(from: NodeId, wanted: readonly IncarnationFrontier[]): void {
    if (wanted.length === 0) return
    this.#parts.differs()
    this.#sendFrontiers(from, wanted, { answer: true })
  }

  /** Sends the changes that the peer is missing. Returns whether this node is missing any. */
  #compare(from: NodeId, replica: DocumentReplica, theirs: IncarnationFrontier): boolean {
    const { policy } = this.#parts.documents
    const { tombstone } = replica
    if (tombstone !== undefined) {
      if (replica.digestItem !== undefined)
        this.#send(from, [{ ...replica.key, ended: true, parts: [tombstone] }], false)
      return theirs.ended
    }
    if (theirs.ended) return true
    let isMissing = false
    let isOther = false
    const known = new Map<string, FrontierEntry>()
    for (const entry of theirs.entries) {
      known.set(entry.actor, entry)
      const mine = replica.entry(entry.actor)
      if (mine === undefined || mine.counter < entry.counter) isMissing = true
      else if ((mine.counter === entry.counter && mine.check !== entry.check) || replica.histories?.differs(entry)) {
        isOther = true
        policy.differs(replica, entry, from)
      } else this.#parts.shown(replica, entry, from)
    }
    const isOnPage = (actor: ActorId): boolean =>
      actor > theirs.after && (theirs.through === '' || actor <= theirs.through)
    policy.tellForks(from, replica, known, isOnPage)
    const young = replica.youngerThan(this.#context.nowMs - this.#context.limits.repairAgeMs)
    const lacks = replica.entries().some(({ actor, counter }) => {
      const old = Math.min(counter, (young.get(actor) ?? Infinity) - 1)
      return isOnPage(actor) && old > (known.get(actor)?.counter ?? 0)
    })
    if (lacks && this.#context.distribution.isStoredBy(from, replica.key)) {
      this.#parts.differs()
      const lacking = lackingOf(replica, theirs, young)
      if (lacking !== 'snapshot') {
        policy.compare(from, replica, known, lacking)
        this.#answer(from, replica, lacking)
        // Send no snapshot if the histories have forked, because the peer would refuse it.
      } else if (!isOther) this.#sendWhole(from, replica)
    }
    return isMissing
  }

  /** Handles a peer's request for the missing dependencies of a change. */
  want(from: NodeId, { life: key, ranges }: WantMessage): void {
    const replica = this.#parts.documents.index.find(key)
    if (replica === undefined || replica.isPrivate || !this.#context.distribution.isStoredBy(from, key)) return
    this.#parts.documents.residents.whenLoaded(replica, () => {
      const wanted = new Set(ranges.map(({ actor }) => actor))
      this.#parts.documents.policy.tellForks(from, replica, NOTHING_KNOWN, (actor) => wanted.has(actor))
      const changes = replica.tombstone === undefined ? wantedOf(replica, ranges) : []
      // The changes were compacted. Send the frontier so that the peer can request everything it is missing.
      if (changes === 'snapshot') this.sendFrontiers(from, [replica])
      else this.#answer(from, replica, changes)
    })
  }

  #answer(to: NodeId, replica: DocumentReplica, parts: readonly Uint8Array[]): void {
    if (replica.tombstone === undefined) this.#sendParts(to, replica, parts)
    else this.#send(to, [{ ...replica.key, ended: true, parts: [replica.tombstone] }], false)
  }

  #sendWhole(to: NodeId, replica: DocumentReplica): void {
    // The document may have been deleted while this call was deferred.
    if (replica.tombstone !== undefined) {
      this.#answer(to, replica, [])
      return
    }
    if (this.#parts.transfers.isLeaving(to, replica.key) || this.#wasTooLarge(replica)) return
    // Use the stored size as an estimate of the snapshot size.
    if (replica.logBytes > PART_BYTES_MAX && !this.#parts.transfers.hasRoom(to, replica.logBytes)) return
    if (replica.staged.some(({ via }) => via === undefined)) {
      // Pause edits and wait for the pending write, so that the snapshot contains no unstored local changes.
      replica.isHeld = true
      this.#parts.documents.residents.whenLoaded(replica, () => this.#sendWhole(to, replica))
    } else {
      const parts = (this.#parts.documents.policy.sendsSnapshots && replica.histories?.parts()) || []
      const bytes = parts[0]?.length ?? 0
      if (bytes <= this.#context.limits.lifeBytesMax) this.#sendParts(to, replica, parts)
      else {
        this.#tooLarge.set(replica, this.#context.nowMs)
        this.#context.emit({ type: 'too-large', life: replica.key, bytes })
      }
    }
  }

  /** Returns whether the document was recently too large to send. Cached because measuring it is expensive. */
  #wasTooLarge(replica: DocumentReplica): boolean {
    const atMs = this.#tooLarge.get(replica)
    return atMs !== undefined && atMs + TOO_LARGE_MS > this.#context.nowMs
  }

  #sendParts(to: NodeId, replica: DocumentReplica, parts: readonly Uint8Array[]): void {
    const maxima = [this.#context.limits.messageChangesMax, PACKET_BYTES_MAX]
    const packets = packed(parts, maxima, ({ length }) => [1, length])
    for (const [i, packet] of packets.slice(0, ANSWER_PACKETS_MAX).entries()) {
      const [first] = packet
      if (first === undefined) return
      if (first.length > PART_BYTES_MAX) {
        this.#parts.transfers.begin(to, replica.key, first)
        return
      }
      const next = packets[i + 1]?.[0]
      const isLast = i + 1 === ANSWER_PACKETS_MAX || (next?.length ?? 0) > PART_BYTES_MAX
      this.#send(to, [{ ...replica.key, ended: false, parts: packet }], isLast && next !== undefined)
    }
  }

  #send(to: NodeId, incarnations: readonly IncarnationChanges[], more: boolean): void {
    const bytes = incarnations.flatMap(({ parts }) => parts).reduce((sum, { length }) => sum + length, 0)
    if (this.#parts.budget.take(to, bytes)) this.#context.send(to, repairMessage(incarnations, more), 'repair')
  }
}

/** Estimates an upper bound on a frontier's encoded size, which is dominated by names. */
function frontierBytes({ document, incarnation, entries, after, through }: IncarnationFrontier): number {
  const names = document.length + incarnation.length + after.length + through.length
  return entries.reduce((sum, entry) => sum + entryBytes(entry), 3 * names + 20)
}

function entryBytes({ actor }: FrontierEntry): number {
  return 3 * actor.length + 20
}
