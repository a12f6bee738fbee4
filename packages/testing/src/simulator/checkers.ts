/** One checker per guarantee, called at every step or at the end. No checker relies on engine internals. */

import { type ActorId, type ChangeHeader, openChange, replicaOf } from '@joinery/core'
import { isChange } from '@joinery/core/internal'
import {
  changeRefusal,
  decodeProof,
  type Fork,
  type IncarnationKey,
  isRenamedFrom,
  type Message,
  type MessageReader,
  type Output,
  replicationLimits,
  type Signing,
} from '@joinery/sync/replication'
import type { SimNode } from './sim-node.ts'
import { brokenPromises, type SimOperation, type Workload } from './workload.ts'

/** Limit on a node's average message rate over a run: several times the highest rate ever measured. */
const MESSAGES_PER_SECOND_MAX = 60

export class Checkers {
  readonly failures: string[] = []
  /** Nodes exempt from the guarantees, because their disks were corrupted, restored or copied. */
  readonly excused: Set<string> = new Set()
  /** Nodes whose disks were restored from an old copy. They may have lost changes that they had acknowledged. */
  readonly restored: Set<string> = new Set()
  /** Whether changes are signed. Signed changes cannot switch incarnations, so deletion discards concurrent ones. */
  readonly isSigned: boolean
  readonly #messages: MessageReader

  constructor(messages: MessageReader, isSigned: boolean) {
    this.#messages = messages
    this.isSigned = isSigned
  }

  fail(what: string): void {
    if (this.failures.length < 20) this.failures.push(what)
  }

  /** Checks that a node stores changes durably before acknowledging them or, for local changes, sending them. */
  observe(node: SimNode, output: Output, nodes: ReadonlyMap<string, SimNode>): void {
    switch (output.type) {
      case 'replicated': {
        const { by, life: incarnation, actor, counter } = output
        const peer = nodes.get(by)
        if (peer === undefined || this.restored.has(by)) break
        if (this.excused.has(by) || this.excused.has(replicaOf(actor))) break
        if (!hasStored(peer, incarnation, actor, counter))
          this.fail(`${by} confirmed ${actor}:${counter} of ${incarnation.document} but does not have it on disk`)
        break
      }
      case 'send': {
        const message = this.#messages.read(output.bytes)
        if (message !== undefined && !this.excused.has(node.name)) this.#checkSent(node, message)
        break
      }
      default:
    }
  }

  #checkSent(node: SimNode, message: Message): void {
    if (message.kind !== 'changes') return
    for (const incarnation of message.lives) {
      for (const part of incarnation.parts) {
        if (!isChange(part)) continue
        const { actor, first, length } = openChange(part).header
        if (!node.writesAs(actor)) continue
        if (!hasStored(node, incarnation, actor, first + length - 1))
          this.fail(`${node.name} sent ${actor}:${first} of ${incarnation.document} before it was durable`)
      }
    }
  }

  /** Checks that admitted changes are on disk. */
  admitted(
    node: SimNode,
    incarnation: IncarnationKey,
    headers: readonly Pick<ChangeHeader, 'actor' | 'first' | 'length'>[],
  ): void {
    for (const { actor, first, length } of headers) {
      if (!hasStored(node, incarnation, actor, first + length - 1))
        this.fail(`${node.name} acknowledged ${actor}:${first} of ${incarnation.document} before it was durable`)
    }
  }

  /** Checks that unconfirmed pushes and unstored bytes stay within their limits. */
  bounds(node: SimNode): void {
    const status = node.engine?.status()
    if (status === undefined) return
    if (status.pushes > replicationLimits.pushesMax)
      this.fail(`${node.name} has too many unconfirmed pushes (${status.pushes})`)
    if (status.unstoredBytes > 2 * replicationLimits.unstoredBytesMax)
      this.fail(`${node.name} exceeded the write backlog limit`)
  }

  /** Checks that the rate of unsolicited messages stays bounded under any faults. */
  traffic(messages: number, nodes: number, ms: number, perSecondMax: number = MESSAGES_PER_SECOND_MAX): void {
    const perSecond = messages / nodes / (ms / 1000)
    if (perSecond > perSecondMax)
      this.fail(`message storm: ${Math.round(perSecond)} messages per second from each node`)
  }

  /** Checks that a deleted document has the same tombstone everywhere, and that concurrent changes survive. */
  #ends(nodes: readonly SimNode[], workload: Workload): void {
    const { shortLived, operations } = workload
    const names = new Set(nodes.map(({ name }) => name))
    const isPromised = operations.some(({ kind, state, node }) => {
      return kind === 'end' && state === 'acknowledged' && names.has(node) && !this.excused.has(node)
    })
    for (const node of nodes) {
      if (isPromised && !node.hasEnded(shortLived))
        this.fail(`deleted document ${shortLived.document} reappeared on ${node.name}`)
      if (!sameBytes(nodes[0]?.disk.parts(shortLived)[0], node.disk.parts(shortLived)[0]) && isPromised)
        this.fail(`${node.name} and ${nodes[0]?.name} have different tombstones for ${shortLived.document}`)
    }
    if (isPromised && !this.isSigned) this.#goesOn(nodes, names, workload)
  }

  #goesOn(nodes: readonly SimNode[], names: ReadonlySet<string>, workload: Workload): void {
    const { shortLived, operations, seenAtEnd } = workload
    const itemsOf = (incarnation: IncarnationKey): readonly string[] => {
      const value = nodes[0]?.stored(incarnation)?.toJSON() as { readonly items?: readonly string[] } | undefined
      return value?.items ?? []
    }
    const present = new Set(incarnationsOf(nodes, shortLived.document).flatMap(itemsOf))
    for (const { incarnation, kind, value, state, node } of operations) {
      const isLate = incarnation === shortLived && kind === 'add' && state === 'acknowledged' && !seenAtEnd.has(value)
      if (isLate && names.has(node) && !this.excused.has(node) && !present.has(value))
        this.fail(`lost: ${value}, which ${node} added to a document that other nodes deleted concurrently`)
    }
  }

  /**
   * Checks that the given nodes end with the same bytes and that all guarantees hold. Operations acknowledged by a node
   * outside `nodes` are allowed to be missing, because that node may have the only copy.
   */
  final(nodes: readonly SimNode[], workload: Workload): void {
    const names = new Set(nodes.map(({ name }) => name))
    const isHere = ({ node }: SimOperation): boolean => names.has(node) && !this.excused.has(node)
    const promised = workload.operations.map((operation): SimOperation => {
      return operation.state !== 'acknowledged' || isHere(operation) ? operation : { ...operation, state: 'sent' }
    })
    this.#ends(nodes, workload)
    for (const incarnation of [...workload.incarnations, ...incarnationsOf(nodes, workload.shortLived.document)]) {
      const states = nodes.map((node) => ({ node, document: node.stored(incarnation) }))
      const some = states.find(({ document }) => document !== undefined)
      const snapshot = some?.document?.snapshot()
      for (const { node, document } of states) {
        const inMemory = node.engine?.document(incarnation)
        // If no node can read the stored document, accept an empty document in memory.
        const isNothing = some === undefined && inMemory?.version().size === 0
        const isOther = inMemory !== undefined && !isNothing && !sameBytes(snapshot, inMemory.snapshot())
        if (isOther || !sameBytes(snapshot, document?.snapshot()))
          this.fail(`${node.name} and ${some?.node.name} did not converge on ${incarnation.document}`)
      }
      for (const problem of brokenPromises(incarnation, some?.document, promised)) this.fail(problem)
    }
  }

  /** Checks that stored changes are signed, all nodes know the same forks, and no honest node is accused of one. */
  signed(nodes: readonly SimNode[], signing: Signing): void {
    for (const node of nodes) {
      for (const { ended, document, incarnation } of node.disk.incarnations()) {
        if (!ended) this.#signedIncarnation(node, { document, incarnation }, signing)
      }
    }
    const known = nodes.map(forksAt)
    const all = new Set(known.flatMap((names) => [...names]))
    for (const [i, names] of known.entries()) {
      for (const name of all) if (!names.has(name)) this.fail(`${nodes[i]?.name} did not detect the fork ${name}`)
    }
    for (const { actor } of nodes[0]?.engine?.forks() ?? []) {
      if (!this.excused.has(replicaOf(actor))) this.fail(`${actor} was wrongly reported as forked`)
    }
  }

  #signedIncarnation(node: SimNode, incarnation: IncarnationKey, signing: Signing): void {
    const parts = node.disk.parts(incarnation)
    const forked = new Set(parts.map((part) => decodeProof(part)?.actor))
    for (const part of parts) {
      if (decodeProof(part) !== undefined) continue
      const change = isChange(part) ? openChange(part) : undefined
      if (change?.header.signature === undefined && forked.has(change?.header.actor)) continue
      const code = change === undefined ? 'no change' : changeRefusal(signing, incarnation, change)
      if (code !== undefined) this.fail(`${node.name} accepted unverified data in ${incarnation.document}: ${code}`)
    }
  }
}

/** Incarnations of a document that exist on any node. */
function incarnationsOf(nodes: readonly SimNode[], document: string): IncarnationKey[] {
  const found = new Map<string, IncarnationKey>()
  for (const { disk } of nodes) {
    for (const { ended, ...incarnation } of disk.incarnations()) {
      if (incarnation.document === document && !ended)
        found.set(incarnation.incarnation, { document, incarnation: incarnation.incarnation })
    }
  }
  return [...found.values()]
}

/** Returns the forks known to a node. Skips deleted documents, because only their tombstones are kept. */
function forksAt(node: SimNode): ReadonlySet<string> {
  const forks = (node.engine?.forks() ?? []).filter(({ life: incarnation }) => !node.hasEnded(incarnation))
  return new Set(forks.map(forkName))
}

/** Whether all nodes know the same forks. A restarted node loads its forks later than its documents. */
export function knowSameForks(nodes: readonly SimNode[]): boolean {
  const [first, ...others] = nodes.map((node) => [...forksAt(node)].sort().join())
  return others.every((other) => other === first)
}

function forkName({ life: incarnation, actor, from }: Fork): string {
  return `${actor} ${incarnation.document} ${incarnation.incarnation} ${from}`
}

/** Whether a dot is on a node's disk. Falls back to loading the document, as the dot may be in a snapshot. */
function hasStored(node: SimNode, incarnation: IncarnationKey, actor: ActorId, counter: number): boolean {
  if (node.hasEnded(incarnation) || node.disk.reached(incarnation, actor) >= counter) return true
  // Also match renamed actors, because the dot may be on a branch that was renamed after a fork.
  const known = node.stored(incarnation)?.chain() ?? []
  return known.some((entry) => (entry.actor === actor || isRenamedFrom(entry.actor, actor)) && entry.counter >= counter)
}

export function sameBytes(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  if (a === undefined || b === undefined) return a === b
  return a.length === b.length && a.every((byte, i) => byte === b[i])
}
