/** Finds out what one peer has of some shards at one moment, and waits until all of that has arrived. */
import { batches } from '@joinery/core/internal'
import type { NodeId } from '../messages/messages.ts'
import type { Layout, Shard } from '../placement/layout.ts'
import { covers, isDeleted } from '../placement/replicas.ts'
import type { ShardDigests } from '../placement/shard-digests.ts'
import type { Site } from '../placement/site.ts'
import { gather } from '../placement/tasks.ts'
import { CELLS_MAX, type Finding, survey, type Target } from './wire.ts'

const CELLS_MIN = 8
/** The interval at which the targets of a survey are checked. */
const CHECK_MS = 50
/** Targets are given up after this time without progress, because a fork or a lost disk can make them unreachable. */
const STALL_MS_MAX = 2_000

interface Awaited {
  readonly shard: Shard
  readonly isCurrent: boolean
  readonly targets: readonly Target[]
}

export class Source {
  readonly node: NodeId
  /** For each shard that the peer has reported on, whether its copy was current. */
  readonly reported: Map<Shard, boolean> = new Map()
  /** The same for the shards of which this node has received all that the peer had. */
  readonly matched: Map<Shard, boolean> = new Map()
  isBusy = false
  readonly #site: Site
  readonly #layout: Layout
  readonly #digests: ShardDigests
  readonly #onNews: () => void
  readonly #cells = new Map<Shard, number>()

  constructor(site: Site, digests: ShardDigests, node: NodeId, onNews: () => void) {
    this.node = node
    this.#site = site
    this.#layout = site.layout
    this.#digests = digests
    this.#onNews = onNews
  }

  survey(shards: readonly Shard[]): void {
    const { caller, parts } = this.#site
    const samples = shards.map((shard) => {
      const { root, sketch } = this.#digests.whole(shard)
      const count = this.#cells.get(shard)
      return { shard: shard.index, root, cells: count === undefined ? [] : sketch.cells(0, count) }
    })
    this.isBusy = true
    caller.call(this.node, survey, { version: this.#layout.version, samples }, (findings, isDeclined) => {
      if (this.#site.layout !== this.#layout) return
      if (findings?.length === shards.length) return this.#take(shards, findings)
      // The peer has another placement, which is one of the common documents.
      if (isDeclined) parts.compare(this.node)
      this.isBusy = false
      this.#onNews()
    })
  }

  #take(shards: readonly Shard[], findings: readonly Finding[]): void {
    const awaited: Awaited[] = []
    const again: Shard[] = []
    for (const [i, { isCurrent, state, targets }] of findings.entries()) {
      const shard = shards[i] as Shard
      const cells = this.#cells.get(shard) ?? 0
      this.reported.set(shard, isCurrent)
      if (state === 'listed') awaited.push({ shard, isCurrent, targets })
      else if (cells < CELLS_MAX) {
        this.#cells.set(shard, Math.max(CELLS_MIN, 8 * cells))
        again.push(shard)
      } else if (shard.rule === undefined) this.#site.parts.compare(this.node)
    }
    this.#await(awaited, this.#site.parts.context.nowMs, () => {
      if (again.length > 0) this.survey(again)
      else this.isBusy = false
    })
  }

  #await(before: readonly Awaited[], progressMs: number, then: () => void): void {
    const { delays, parts } = this.#site
    const countOf = (all: readonly Awaited[]): number => all.reduce((sum, { targets }) => sum + targets.length, 0)
    const narrow = (each: Awaited, done: (rest: Awaited) => void): void =>
      gather<Target, boolean>(
        each.targets,
        (target, found) => this.#has(target, found),
        (found) => done({ ...each, targets: each.targets.filter((_, i) => !found[i]) }),
      )
    gather(before, narrow, (after) => {
      if (this.#site.layout !== this.#layout) return
      const { nowMs, limits } = parts.context
      const left = after.filter(({ targets }) => targets.length > 0)
      for (const { shard, isCurrent, targets } of after) if (targets.length === 0) this.matched.set(shard, isCurrent)
      if (left.length === 0 && after.length > 0) parts.roster?.contacts.matched(this.node)
      const sinceMs = countOf(left) < countOf(before) ? nowMs : progressMs
      const isStalled = nowMs >= sinceMs + limits.askAgainMs
      if (left.length === 0 || nowMs >= sinceMs + STALL_MS_MAX) then()
      else {
        if (isStalled) this.#request(left.flatMap(({ targets }) => targets))
        delays.after(isStalled ? limits.askAgainMs : CHECK_MS, () => this.#await(left, sinceMs, then))
      }
      this.#onNews()
    })
  }

  #has({ key, ended, entries }: Target, then: (has: boolean) => void): void {
    const site = this.#site
    const { index, residents } = site.parts.documents
    const replica = index.peek(key)
    if (isDeleted(site, key) || !site.accepts(key, ended)) then(true)
    else if (ended || replica === undefined) then(false)
    else residents.whenLoaded(replica, () => then(covers(replica, entries)))
  }

  /** Anti-entropy usually delivers the targets by itself. Requesting them at once would fetch them from each peer. */
  #request(targets: readonly Target[]): void {
    const { repair, context } = this.#site.parts
    for (const some of batches(targets, context.limits.messageLivesMax)) {
      const lives = some.map(({ key, ...frontier }) => ({ ...key, ...frontier, after: '', through: '' }))
      repair.receive(this.node, { kind: 'frontiers', complete: false, answer: false, unknown: [], lives })
    }
  }
}
