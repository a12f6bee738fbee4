/** Cluster-wide counters: concurrent increments from all nodes are summed. */
import { orMap, pnCounter } from '@joinery/core'
import type { EditOptions, JoineryNode } from '@joinery/node'
import { ClusterError } from '../errors.ts'
import { readOr } from './missing-documents.ts'

export const COUNTERS_DOCUMENT = 'counters'
const spec = orMap(pnCounter())

export class Counters {
  readonly #node: Pick<JoineryNode, 'edit' | 'read'>

  constructor(node: Pick<JoineryNode, 'edit' | 'read'>) {
    this.#node = node
  }

  /** Adds to a counter and returns its new value. Throws `CLUSTER_FIELD_INVALID`. */
  async add(name: string, by: number, options: EditOptions): Promise<number> {
    if (!Number.isSafeInteger(by) || by === 0) {
      throw new ClusterError('CLUSTER_FIELD_INVALID', 'the increment must be a non-zero integer')
    }
    let value = 0
    await this.#node.edit(
      COUNTERS_DOCUMENT,
      (doc) => {
        const counter = doc.field(COUNTERS_DOCUMENT, spec).open(name)
        if (by > 0) counter.increment(by)
        else counter.decrement(-by)
        value = Number(counter.value)
      },
      options,
    )
    return value
  }

  async all(): Promise<ReadonlyMap<string, number>> {
    const read = this.#node.read(COUNTERS_DOCUMENT, (doc) => {
      const map = doc.field(COUNTERS_DOCUMENT, spec)
      return new Map(map.keys().map((name) => [name, Number(map.open(name).value)]))
    })
    return await readOr(read, () => new Map())
  }
}
