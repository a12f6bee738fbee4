/** Cluster-wide counters: concurrent increments from all nodes are summed. */
import { type Doc, orMap, pnCounter } from '@joinery/core'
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

  /** Adds the difference from the value that this node knows. Concurrent additions elsewhere still count. */
  async set(name: string, value: number, options: EditOptions): Promise<void> {
    const edit = (doc: Doc): void => {
      const counter = doc.field(COUNTERS_DOCUMENT, spec).open(name)
      const by = value - Number(counter.value)
      // A counter exists only once it has been written, so even a difference of 0 is written.
      const [up, down] = by === 0 ? [1, 1] : [by, -by]
      if (up > 0) counter.increment(up)
      if (down > 0) counter.decrement(down)
    }
    await this.#node.edit(COUNTERS_DOCUMENT, edit, options)
  }

  async remove(names: readonly string[], options: EditOptions): Promise<void> {
    const edit = (doc: Doc): void => {
      for (const name of names) doc.field(COUNTERS_DOCUMENT, spec).remove(name)
    }
    if (names.length > 0) await this.#node.edit(COUNTERS_DOCUMENT, edit, options)
  }

  async all(): Promise<ReadonlyMap<string, number>> {
    const read = this.#node.read(COUNTERS_DOCUMENT, (doc) => {
      const map = doc.field(COUNTERS_DOCUMENT, spec)
      return new Map(map.keys().map((name) => [name, Number(map.open(name).value)]))
    })
    return await readOr(read, () => new Map())
  }
}
