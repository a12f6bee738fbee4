/** The durable record of the slices of which this node has a whole copy, apart from writes that have yet to spread. */
import { bucketOf, type Layout, Patterns, type Shard } from './layout.ts'
import { servedCallsMax } from './limits.ts'
import type { PlacedOutput } from './ports.ts'
import { bitOf, type Slices, Slicing } from './slices.ts'
import type { Delays } from './tasks.ts'

/** Version 1 is the version of a placement and the indexes of its complete shards, separated by spaces. */
const VERSION_2 = '2 '
/** Ends a checkpoint of version 2 while `isUpgrading` holds. */
const UPGRADING = ' upgrading'

interface CoverageSite {
  readonly layout: Layout
  readonly delays: Delays
  readonly outputs: PlacedOutput[]
}

export class Coverage {
  slicing: Slicing
  readonly #site: CoverageSite
  #masks = new Map<string, bigint>([['*', 0n]])
  #patterns = new Patterns(['*'])
  #isUpgrading = false
  /** The tasks that wait for changes that the host does not have yet. Undefined if there are no such changes. */
  #unsaved: (() => void)[] | undefined
  /** The same for the checkpoint that the host is storing. */
  #saving: (() => void)[] | undefined

  constructor(site: CoverageSite) {
    this.#site = site
    this.slicing = new Slicing(site.layout)
  }

  /** Whether a handover that began under version 1 may be unfinished. No node has a record of its slices. */
  get isUpgrading(): boolean {
    return this.#isUpgrading
  }

  /** Call this when all shards of this node are complete. */
  endUpgrade(): void {
    if (!this.#isUpgrading) return
    this.#isUpgrading = false
    this.#saveSoon()
  }

  /** Adopts the site's new layout. A new pattern begins with the buckets of the one that it is split from. */
  follow(): void {
    this.slicing = new Slicing(this.#site.layout)
    const inherited = this.slicing.patterns.map((pattern) => [pattern, this.#maskAbove(pattern)] as const)
    this.#use([...this.#masks, ...inherited])
  }

  /** Like `follow`, for the first layout after a start. */
  restore(checkpoint = ''): void {
    const [version, ...indexes] = checkpoint.split(' ')
    const isCurrent = checkpoint.startsWith(VERSION_2)
    this.#isUpgrading = isCurrent ? checkpoint.endsWith(UPGRADING) : checkpoint !== ''
    if (isCurrent) {
      const json = checkpoint.slice(VERSION_2.length, this.#isUpgrading ? -UPGRADING.length : undefined)
      const stored = JSON.parse(json) as [string, string][]
      this.#use(stored.map(([pattern, hex]) => [pattern, BigInt(`0x${hex}`)]))
    }
    this.follow()
    const { layout } = this.#site
    if (version !== layout.version) return
    for (const index of indexes) this.add(this.slicing.of(layout.shards[Number(index)] as Shard))
  }

  #use(masks: readonly (readonly [string, bigint])[]): void {
    this.#masks = new Map(masks)
    this.#patterns = new Patterns([...this.#masks.keys()])
  }

  #maskAbove(name: string): bigint {
    return this.#masks.get(this.#patterns.find(name) ?? '*') ?? 0n
  }

  hasSliceOf(document: string): boolean {
    return (this.#maskAbove(document) & bitOf(bucketOf(document))) !== 0n
  }

  isWhole(shard: Shard): boolean {
    return [...this.slicing.of(shard)].every(([pattern, mask]) => (this.#maskAbove(pattern) & mask) === mask)
  }

  /** Returns the slices of a shard that this node has. */
  within(shard: Shard): Slices {
    const held = [...this.slicing.of(shard)].map(
      ([pattern, mask]) => [pattern, this.#maskAbove(pattern) & mask] as const,
    )
    return new Map(held.filter(([, mask]) => mask !== 0n))
  }

  add(slices: Slices): void {
    for (const [pattern, mask] of slices) this.#set(pattern, this.#maskAbove(pattern) | mask)
  }

  remove(slices: Slices): void {
    for (const [pattern, mask] of slices) this.#set(pattern, this.#maskAbove(pattern) & ~mask)
  }

  #set(pattern: string, mask: bigint): void {
    if (mask === this.#masks.get(pattern)) return
    this.#masks.set(pattern, mask)
    this.#saveSoon()
  }

  #saveSoon(): void {
    if (this.#unsaved !== undefined) return
    this.#unsaved = []
    this.#site.delays.after(0, () => this.#save())
  }

  /** Whether so many tasks wait for a failing store that no peer may add another. */
  get isBusy(): boolean {
    return (this.#unsaved?.length ?? 0) + (this.#saving?.length ?? 0) >= servedCallsMax
  }

  /** Runs a task once the present state is durable. */
  whenRecorded(task: () => void): void {
    const waiting = this.#unsaved ?? this.#saving
    if (waiting === undefined) task()
    else waiting.push(task)
  }

  #save(): void {
    if (this.#saving !== undefined || this.#unsaved === undefined) return
    this.#saving = this.#unsaved
    this.#unsaved = undefined
    const masks = [...this.#masks].map(([pattern, mask]) => [pattern, mask.toString(16)])
    const value = VERSION_2 + JSON.stringify(masks) + (this.#isUpgrading ? UPGRADING : '')
    this.#site.outputs.push({ type: 'checkpoint', value })
  }

  recorded(): void {
    const tasks = this.#saving ?? []
    this.#saving = undefined
    this.#save()
    for (const task of tasks) task()
  }
}
