/** On the first responsive owner of a document, decides what to move and removes the bookkeeping of old moves. */
import { pushTo } from '@joinery/core/internal'
import { placementOf } from '@joinery/node'
import { fieldKey } from '../model/field-keys.ts'
import type { ClusterOptions } from '../options.ts'
import type { RunningCluster } from '../running-cluster.ts'
import { isTombstone, MOVE, type Move } from './cargo.ts'
import type { Mover } from './mover.ts'

const SWEEP_MS = 500
/** The interval at which all machines are checked, although nothing has changed. */
const FULL_SWEEP_MS = 3_600_000
/** A failing move is retried with every sweep, but reported only this often. */
const WARNING_MS = 60_000
/** How long marks and tombstones are kept for an owner that may return with writes of its own. */
const KEEP_MS = 30 * 86_400_000
/** The machines of a batch cannot be read or written singly while it moves. */
const BATCH_MAX = 200

type Chore = 'move' | 'stay' | 'release' | 'redirect' | 'expire'

export class Sweeper {
  readonly #running: RunningCluster
  readonly #mover: Mover
  readonly #options: Pick<ClusterOptions, 'nodeId' | 'scheduler' | 'observer'>
  /** The machines that may need work. */
  #pending: Set<string> | 'all' = 'all'
  #fullSweepMs = 0
  #warnedMs = Number.NEGATIVE_INFINITY
  /** The number of regions of which every node is known to have heard. */
  #announced = 0
  #state: 'idle' | 'stopped' | { readonly cancel: () => void } = 'idle'

  constructor(running: RunningCluster, mover: Mover, options: ClusterOptions) {
    this.#running = running
    this.#mover = mover
    this.#options = options
    this.changed(undefined)
  }

  /** @param id undefined if any machine may be affected. */
  changed(id: string | undefined): void {
    if (id === undefined) this.#pending = 'all'
    else if (this.#pending !== 'all') this.#pending.add(id)
    if (this.#state === 'idle' && this.#running.homes.regions.size > 0) this.#schedule()
  }

  stop(): void {
    if (typeof this.#state === 'object') this.#state.cancel()
    this.#state = 'stopped'
  }

  #schedule(): void {
    const run = async (): Promise<void> => {
      await this.#sweep()
      if (this.#state !== 'stopped') this.#schedule()
    }
    this.#state = { cancel: this.#options.scheduler.after(SWEEP_MS, () => void run()) }
  }

  async #sweep(): Promise<void> {
    const { homes, gatherer } = this.#running
    const byDocument = new Map<string, string[]>()
    for (const id of this.#takePending()) {
      for (const document of homes.placesOf(id)) if (this.#choreOf(document, id)) pushTo(byDocument, document, id)
    }
    for (const [document, ids] of byDocument) {
      // Machines stay pending on every owner until their work is done, because the leader may fail.
      for (const id of ids) this.changed(id)
      const isLeader = gatherer.ownersOf(document).responsive[0] === this.#options.nodeId
      if (this.#state === 'stopped' || !isLeader || !gatherer.holds(document)) continue
      await this.#tidy(document, ids).catch((error: unknown) => {
        if (this.#state !== 'stopped') this.#warn(`machines in ${document} have yet to move: ${String(error)}`)
      })
    }
  }

  #warn(message: string): void {
    const nowMs = this.#options.scheduler.nowMs()
    if (nowMs < this.#warnedMs + WARNING_MS) return
    this.#warnedMs = nowMs
    this.#options.observer?.placementWarning?.(message)
  }

  #takePending(): Iterable<string> {
    const { vms, moves } = this.#running
    const [pending, nowMs] = [this.#pending, this.#options.scheduler.nowMs()]
    this.#pending = new Set()
    if (pending !== 'all' && nowMs < this.#fullSweepMs) return pending
    this.#fullSweepMs = nowMs + FULL_SWEEP_MS
    return new Set([...vms.idsIn(vms.documents()), ...moves.idsIn(moves.documents())])
  }

  #choreOf(document: string, id: string): Chore | undefined {
    const { vms, moves, homes } = this.#running
    const move = homes.moveIn(document, id)
    const hasCargo =
      vms.getIn(document, id) !== undefined || Object.keys(moves.getIn(document, id) ?? {}).some(isTombstone)
    if (hasCargo && homes.targetOf(id) !== document) return 'move'
    if (move?.phase === 'leaving') return 'release'
    // Only concurrent moves leave rows behind a mark at their target, or a home that a machine has left.
    if (move && hasCargo) return 'stay'
    if (move && homes.documentOf(id) === document) return 'redirect'
    return this.#expiredIn(document, id).length > 0 ? 'expire' : undefined
  }

  async #tidy(document: string, ids: readonly string[]): Promise<void> {
    const { homes, vms, moves } = this.#running
    const mover = this.#mover
    const needing = (chore: Chore) => ids.filter((id) => this.#choreOf(document, id) === chore)
    const byTarget = new Map<string, string[]>()
    for (const id of needing('move')) pushTo(byTarget, homes.targetOf(id), id)
    for (const [to, some] of byTarget) {
      if (this.#canMove(document, to)) await mover.move({ from: document, to, ids: some.slice(0, BATCH_MAX) })
      else await mover.release(document, some)
    }
    await mover.release(document, needing('release'))
    for (const id of needing('stay')) await mover.drop(document, [fieldKey(MOVE, id)])
    for (const id of needing('redirect')) await mover.setHome([id], homes.moveIn(document, id)?.to)
    const expired = needing('expire')
    if (expired.length === 0) return
    await mover.drop(
      document,
      expired.flatMap((id) => this.#expiredIn(document, id)),
    )
    const isGone = (id: string) => homes.documentOf(id) === document && !vms.get(id) && !moves.get(id)
    await mover.setHome(expired.filter(isGone), undefined)
  }

  #expiredIn(document: string, id: string): string[] {
    const { moves, wallMs } = this.#running
    return Object.entries(moves.getIn(document, id) ?? {})
      .filter(([field, value]) => (field === MOVE ? (value as Move).atMs : (value as number)) + KEEP_MS < wallMs())
      .map(([field]) => fieldKey(field, id))
  }

  /** A node that has not heard of a region would neither list its machines nor record removals. */
  #canMove(from: string, to: string): boolean {
    const { node, homes, gatherer } = this.#running
    if (this.#announced < homes.regions.size) {
      const { nodes = [], receiving } = placementOf(node).status() ?? {}
      if (receiving !== 0 || nodes.some(({ isRetired, handingOver }) => !isRetired && handingOver !== 0)) return false
      this.#announced = homes.regions.size
    }
    return [from, to]
      .map((each) => gatherer.ownersOf(each))
      .every(({ all, responsive }) => all.length === responsive.length)
  }
}
