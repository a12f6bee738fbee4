/** Users who delete documents and create them again while the cluster removes tombstones, and what they may expect. */
import type { Access } from '@joinery/sync/placement'
import type { SeededRandom } from '../../random.ts'
import { pick } from '../faults.ts'
import { applyOperation, type SimDoc } from '../workload.ts'
import type { PlacedCluster } from './placed-cluster.ts'
import { FIRST_INCARNATION, type PlacedSimNode } from './placed-node.ts'
import { currentOf } from './placement-checks.ts'

const documents = ['eu', 'data', 'shop', 'misc'].flatMap((folder) => [0, 1, 2].map((i) => `${folder}/${i}-recycled`))

/** The mean interval between the operations on one document. */
const INTERVAL_MS = 4_000
/** Half of the removals are followed by a write within this time, while other nodes still have the tombstones. */
const HASTE_MS = 300

interface Operation {
  readonly document: string
  /** The text that was added. A deletion has none. */
  readonly note: string | undefined
  readonly sentMs: number
  /** Whether the node has crashed since. */
  readonly isAbandoned: () => boolean
  endedMs: number
  isAcknowledged: boolean
}

export class Recycling {
  readonly #cluster: PlacedCluster
  readonly #random: SeededRandom
  readonly #operations: Operation[] = []
  /** The notes that were deleted on all nodes when tombstones of their document were removed. */
  readonly #buried = new Set<Operation>()

  constructor(cluster: PlacedCluster, random: SeededRandom) {
    this.#cluster = cluster
    this.#random = random
  }

  plan(durationMs: number): void {
    const random = this.#random
    for (const document of documents) {
      for (let i = 0; i < durationMs / INTERVAL_MS; i += 1) {
        this.#cluster.schedule.after(random.below(durationMs), () => this.#perform(document, random.below(2) === 0))
      }
    }
  }

  writeAll(): void {
    for (const document of documents) this.#perform(document, false)
  }

  deleteAll(): void {
    for (const document of documents) this.#perform(document, true)
  }

  #perform(document: string, isDeletion: boolean): void {
    const { schedule, serving } = this.#cluster
    if (serving.length === 0) return
    const node = pick(this.#random, serving)
    const ticket = this.#operations.length
    const value = `<${ticket}>`
    const note = isDeletion ? undefined : value
    const { placed } = node
    const isAbandoned = (): boolean => node.placed !== placed
    const operation = { document, note, sentMs: schedule.nowMs, isAbandoned, endedMs: Infinity, isAcknowledged: false }
    this.#operations.push(operation)
    const incarnation = { document, incarnation: FIRST_INCARNATION }
    const edit = { ticket, incarnation, kind: 'note', node: node.name, value, votes: 0, state: 'sent' } as const
    const access: Access = isDeletion
      ? { kind: 'delete' }
      : { kind: 'edit', write: (doc) => applyOperation(doc as SimDoc, { ...edit }, this.#random) }
    this.#cluster.request(node, { type: 'access', document, access }, ({ type }) => {
      operation.endedMs = schedule.nowMs
      operation.isAcknowledged = type === 'admitted'
    })
  }

  /** Call this when a node removes the tombstones of a document. */
  collected(document: string, mayWrite: boolean): void {
    if (mayWrite && this.#random.below(2) === 0)
      this.#cluster.schedule.after(this.#random.below(HASTE_MS), () => this.#perform(document, false))
    const stored = this.#storedNotes(document)
    for (const operation of this.#operations) {
      const { note, isAcknowledged } = operation
      if (operation.document === document && isAcknowledged && note && !stored.includes(note))
        this.#buried.add(operation)
    }
  }

  /** Returns the text of all incarnations on all disks. */
  #storedNotes(document: string): string {
    const notesOn = (node: PlacedSimNode): string[] =>
      node.disk.incarnations().flatMap((key) => (key.document === document ? notesOf(node.stored(key)) : []))
    return this.#cluster.nodes.flatMap(notesOn).join()
  }

  /** Checks the disks at any moment. Each violation is reported once. */
  *checkDisks(): Iterable<string> {
    for (const operation of this.#operations) {
      if (operation.isAbandoned()) operation.endedMs = Math.min(operation.endedMs, this.#cluster.schedule.nowMs)
    }
    for (const document of documents) {
      const stored = this.#storedNotes(document)
      yield* this.#checkKept(document, stored)
      for (const operation of this.#buried) {
        if (operation.document !== document || !stored.includes(operation.note as string)) continue
        this.#buried.delete(operation)
        yield `${document}: resurrected: ${operation.note}`
      }
    }
  }

  /** Checks what users of a settled cluster see. */
  *checkPromises(): Iterable<string> {
    yield* this.checkDisks()
    for (const document of documents) {
      const notes = notesOf(currentOf(this.#cluster, document))
      yield* this.#checkKept(document, notes)
      for (const { note } of this.#operations) if (note && notes.split(note).length > 2) yield `doubled: ${note}`
    }
  }

  /** An acknowledged note stays, unless a deletion can have seen it. */
  *#checkKept(document: string, notes: string): Iterable<string> {
    const here = this.#operations.filter((operation) => operation.document === document)
    const deletedMs = Math.max(...here.flatMap(({ note, endedMs }) => (note === undefined ? endedMs : [])))
    for (const operation of here) {
      const { note, sentMs, isAcknowledged } = operation
      if (note === undefined || !isAcknowledged || sentMs <= deletedMs || notes.includes(note)) continue
      operation.isAcknowledged = false
      yield `${document}: lost: ${note}`
    }
  }
}

/** In a settled cluster, only documents that exist have tombstones. */
export function* checkCollected(cluster: PlacedCluster): Iterable<string> {
  for (const document of cluster.documents) {
    if (currentOf(cluster, document) === undefined) yield `${document}: uncollected: its tombstones remain`
  }
}

function notesOf(document: SimDoc | undefined): string {
  return (document?.toJSON() as { readonly notes?: string } | undefined)?.notes ?? ''
}
