/** The steps of a move. Each can be repeated, by this node or by another owner. */
import type { OrMap } from '@joinery/core'
import { type OwnerSync, ownerSync, type Procedure, storedDocuments } from '@joinery/node/internal'
import { fieldKey } from '../model/field-keys.ts'
import { assignmentShards, NODES_DOCUMENT } from '../model/shards.ts'
import type { RunningCluster } from '../running-cluster.ts'
import { fieldsOf } from '../view/records.ts'
import { type Cargo, MOVE, type Move, pack, removePacked, unpack } from './cargo.ts'
import { homeOf } from './names.ts'

export interface Batch {
  readonly from: string
  readonly to: string
  /** The machines, which all have the same shard number. */
  readonly ids: readonly string[]
}

export class Mover {
  readonly #running: RunningCluster
  readonly #sync: OwnerSync
  readonly #arrive: Procedure<Cargo, boolean>

  /** @param settled resolves when the writes that this node has begun so far have ended. */
  constructor(running: RunningCluster, settled: () => Promise<void>) {
    const { gatherer } = running
    this.#running = running
    this.#sync = ownerSync(gatherer, settled)
    this.#arrive = gatherer.define('arrive', {
      kind: 'command',
      // An owner that lacks the reason for the move would send the machines back.
      reads: [NODES_DOCUMENT, ...assignmentShards.documents],
      run: async (cargo: Cargo, [document = '']) => {
        await this.#edit(document, (map) => unpack(map, cargo))
        return await this.#sync(document, [
          NODES_DOCUMENT,
          ...new Set(cargo.map(([id]) => assignmentShards.documentOf(id))),
        ])
      },
    })
  }

  /** Moves some of the machines. The rest are writable again afterwards, also if this throws. */
  async move(batch: Batch): Promise<void> {
    const { from, to, ids } = batch
    try {
      await this.#edit(from, (map) => {
        for (const id of ids) if (moveOf(map, id)?.phase !== 'left') this.#mark(map, id, 'leaving', to)
      })
      if (await this.#sync(from, [])) await this.#carry(batch)
    } finally {
      await this.release(from, ids)
    }
  }

  /** Ends a move that cannot go on. A machine that has not reached its new home stays. */
  async release(document: string, ids: readonly string[]): Promise<void> {
    const { homes } = this.#running
    const leaving = ids.filter((id) => homes.moveIn(document, id)?.phase === 'leaving')
    if (leaving.length === 0) return
    await this.#edit(document, (map) => {
      for (const id of leaving) {
        const home = homes.documentOf(id)
        if (home === document) map.remove(fieldKey(MOVE, id))
        else this.#mark(map, id, 'left', home)
      }
    })
  }

  /** Removes rows without recording that. */
  async drop(document: string, keys: readonly string[]): Promise<void> {
    await this.#edit(document, (map) => {
      for (const key of keys) map.remove(key)
    })
  }

  /** Records in which document machines are, or that they are in none. */
  async setHome(ids: readonly string[], document: string | undefined): Promise<void> {
    const home = new Map([['home', document && homeOf(document)]])
    await this.#running.assignments.edit(ids, () => home, {})
  }

  async #carry({ from, to, ids }: Batch): Promise<void> {
    const { node, gatherer, homes } = this.#running
    const { cargo, packed } = await storedDocuments(node).read(from, (doc) => pack(fieldsOf(doc), ids))
    if (!(await gatherer.ask(this.#arrive, to, cargo))) return
    const arrived = cargo.map(([id]) => id).filter((id) => homes.documentOf(id) === from)
    await this.setHome(arrived, to)
    await this.#edit(from, (map) => {
      // Without its mark, a machine has come back in the meantime.
      for (const machine of cargo.filter(([id]) => moveOf(map, id) !== undefined)) {
        removePacked(map, machine, packed)
        this.#mark(map, machine[0], 'left', to)
      }
    })
  }

  #mark(map: OrMap, id: string, phase: Move['phase'], to: string): void {
    map.setLww(fieldKey(MOVE, id), { phase, to, atMs: this.#running.wallMs() } satisfies Move)
  }

  async #edit(document: string, edit: (map: OrMap) => void): Promise<void> {
    await this.#running.node.edit(document, (doc) => edit(fieldsOf(doc)))
  }
}

const moveOf = (map: OrMap, id: string): Move | undefined => map.getLww(fieldKey(MOVE, id)) as Move | undefined
