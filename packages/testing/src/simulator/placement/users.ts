/** Users who read, write and delete documents through any node, and remember what they were told. */
import { type Access, PlacementError } from '@joinery/sync/placement'
import type { IncarnationKey } from '@joinery/sync/replication'
import type { SeededRandom } from '../../random.ts'
import { pick } from '../faults.ts'
import { applyOperation, kinds, type OperationKind, type SimDoc, type SimOperation } from '../workload.ts'
import type { Outcome, PlacedCluster } from './placed-cluster.ts'
import { FIRST_INCARNATION, type PlacedSimNode } from './placed-node.ts'

const folders = ['eu', 'data', 'shop', 'data', 'misc']

export interface PlacedOperation extends SimOperation {
  /** The incarnation that the change was made in, and its frontier afterwards. */
  made?: { readonly incarnation: string; readonly chain: ReturnType<SimDoc['chain']> }
}

interface DocumentCounts {
  readonly lasting: number
  readonly shortLived: number
}

export class Users {
  readonly operations: PlacedOperation[] = []
  /** Documents that are never deleted. */
  readonly lasting: readonly IncarnationKey[]
  /** Documents that are deleted once, half of them while they are being edited. */
  readonly shortLived: readonly IncarnationKey[]
  readonly #cluster: PlacedCluster
  readonly #random: SeededRandom
  readonly #fail: (what: string) => void

  constructor(cluster: PlacedCluster, random: SeededRandom, counts: DocumentCounts, fail: (what: string) => void) {
    this.#cluster = cluster
    this.#random = random
    this.#fail = fail
    const keys = (length: number, suffix: string): IncarnationKey[] =>
      Array.from({ length }, (_, i) => ({
        document: `${folders[i % folders.length]}/${i}${suffix}`,
        incarnation: FIRST_INCARNATION,
      }))
    this.lasting = keys(counts.lasting, '')
    this.shortLived = keys(counts.shortLived, '-short')
  }

  plan(operations: number, endMs: number): void {
    const random = this.#random
    const { schedule } = this.#cluster
    for (let i = 0; i < operations; i += 1) {
      schedule.at(random.below(endMs), () => this.#perform(pick(random, kinds), pick(random, this.lasting)))
      if (i % 4 === 0) schedule.at(random.below(endMs), () => this.#read(pick(random, this.lasting)))
    }
    for (const key of this.shortLived) {
      const deletedMs = 1 + random.below(endMs)
      schedule.at(random.below(deletedMs), () => this.#perform('note', key))
      schedule.at(deletedMs, () => this.#perform('end', key))
      if (random.below(2) === 0) continue
      for (const afterMs of [random.below(1_000) - 500, random.below(10_000)]) {
        schedule.at(Math.min(endMs, deletedMs + afterMs), () => this.#perform('note', key))
      }
    }
  }

  #read({ document }: IncarnationKey): void {
    const { serving } = this.#cluster
    if (serving.length === 0) return
    const node = pick(this.#random, serving)
    let looks = 0
    const look = (): void => {
      looks += 1
    }
    this.#cluster.request(node, { type: 'access', document, access: { kind: 'read', look } }, ({ type }) => {
      if (looks !== (type === 'admitted' ? 1 : 0))
        this.#fail(`${node.name} ${type} a read of ${document} after ${looks} results`)
    })
  }

  #perform(kind: OperationKind, key: IncarnationKey): void {
    const { serving } = this.#cluster
    if (serving.length > 0) this.perform(kind, key, pick(this.#random, serving))
  }

  perform(kind: OperationKind, key: IncarnationKey, node: PlacedSimNode): void {
    const ticket = this.operations.length + 1
    const votes = kind === 'vote' ? 1 : 0
    const operation: PlacedOperation = {
      ticket,
      incarnation: key,
      kind,
      node: node.name,
      value: `<${ticket}>`,
      votes,
      state: 'sent',
    }
    this.operations.push(operation)
    const access: Access =
      kind === 'end' ? { kind: 'delete' } : { kind: 'edit', write: (doc) => this.#write(doc as SimDoc, operation) }
    this.#cluster.request(node, { type: 'access', document: key.document, access }, (outcome) => {
      operation.state = stateAfter(outcome)
    })
  }

  #write(document: SimDoc, operation: PlacedOperation): Uint8Array | undefined {
    if (operation.made !== undefined) this.#fail(`doubled: ${operation.node} made the change ${operation.value} twice`)
    const bytes = applyOperation(document, operation, this.#random)
    operation.made = { incarnation: document.incarnation, chain: document.chain() }
    return bytes
  }
}

function stateAfter(outcome: Outcome): SimOperation['state'] {
  if (outcome.type !== 'refused') return 'acknowledged'
  return outcome.error instanceof PlacementError && outcome.error.code === 'PLACEMENT_UNCONFIRMED' ? 'sent' : 'refused'
}
