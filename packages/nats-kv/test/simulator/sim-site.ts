import type { SeededRandom } from '@joinery/testing'
import { BlockClock } from '../../src/merge/block-clock.ts'
import type { Digest } from '../../src/merge/key-table.ts'
import type { BucketEntry, Meta, Operation } from '../../src/merge/ports.ts'
import { Replica } from '../../src/merge/replica.ts'
import { compareStamps, type Stamp } from '../../src/merge/stamp.ts'
import { SimBucket, type Writes } from './sim-bucket.ts'
import type { Steps } from './steps.ts'

interface Logged {
  readonly operation: Operation
  readonly revision: number
}

export interface SimWorld {
  readonly random: SeededRandom
  readonly steps: Steps
  readonly writes: Writes
}

/** A simulated site: its bucket, its log, the stored stamps, and a replica that can stop between any two steps. */
export class SimSite {
  readonly node: string
  readonly bucket: SimBucket
  readonly #world: SimWorld
  readonly #log: Logged[] = []
  readonly #metas = new Map<string, Meta>()
  /** The positions in the logs of the other sites. */
  readonly #taken = new Map<SimSite, number>()
  readonly #pulling = new Set<SimSite>()
  /** The end of the reserved block of times. */
  #reserved = 0
  /** The part of the own log whose stamps are stored. */
  #noted = 0
  #replica: Replica | undefined
  /** Unfinished work of the replica. */
  #busy = 0

  constructor(node: string, world: SimWorld) {
    this.node = node
    this.#world = world
    this.bucket = new SimBucket(world.writes)
  }

  get isRunning(): boolean {
    return this.#replica !== undefined
  }

  get isBusy(): boolean {
    return this.#busy > 0
  }

  /** The values of all keys with their stamps. */
  dump(): unknown {
    const entries = this.bucket.entries().map(({ key, value }) => {
      const meta = this.#metas.get(key)
      return [key, value === undefined ? null : new TextDecoder().decode(value), meta?.stamp, meta?.deleted]
    })
    return entries.sort()
  }

  sums(): Uint32Array | undefined {
    return this.#replica?.table.sums()
  }

  start(): void {
    this.#busy = 0
    this.#pulling.clear()
    const replica = this.#make()
    this.#replica = replica
    for (const [key, meta] of this.#metas) replica.remember(key, meta)
    for (const { operation, revision } of this.#log.slice(this.#noted)) {
      replica.recall(operation.key, { revision, stamp: operation.stamp, deleted: operation.value === undefined })
    }
    this.bucket.watcher = (entry) => this.#do(replica, () => replica.entry(entry))
    for (const entry of this.bucket.entries()) this.#do(replica, () => replica.entry(entry, 'last'))
  }

  /** Simulates a crash. Sent messages may still arrive. */
  stop(): void {
    this.#replica = undefined
    this.bucket.watcher = () => {}
  }

  /** Applies some operations from the log of another site. */
  pull(other: SimSite): void {
    const replica = this.#replica
    if (replica === undefined || this.#pulling.has(other) || this.hasAllOf(other)) return
    this.#pulling.add(other)
    this.#do(replica, async () => {
      const taken = this.#taken.get(other) ?? 0
      await this.#world.steps.next()
      const some = other.#log.slice(taken, taken + 1 + this.#world.random.below(8))
      await Promise.all(some.map(({ operation }) => replica.operation(operation)))
      if (this.#replica !== replica) return
      this.#taken.set(other, taken + some.length)
      this.#pulling.delete(other)
    })
  }

  hasAllOf(other: SimSite): boolean {
    return (this.#taken.get(other) ?? 0) === other.#log.length
  }

  #do(replica: Replica, work: () => Promise<unknown>): void {
    this.#busy += 1
    void work().then(() => {
      if (this.#replica === replica) this.#busy -= 1
    })
  }

  #make(): Replica {
    const { steps, random } = this.#world
    // A request takes effect in one step and is answered in a later one. A replica that stops in between receives no
    // response.
    const request = async <Answer>(effect: () => Answer): Promise<Answer> => {
      await steps.next()
      if (this.#replica !== replica && random.below(2) === 0) return await new Promise<Answer>(() => {})
      const answer = effect()
      await steps.next()
      return this.#replica === replica ? answer : await new Promise<Answer>(() => {})
    }
    const reserve = (end: number) =>
      request(() => {
        this.#reserved = Math.max(this.#reserved, end)
      })
    const replica: Replica = new Replica({
      node: this.node,
      clock: new BlockClock({ reserved: this.#reserved, reserve, size: 3 }),
      bucket: {
        write: (entry, expected) => request(() => this.bucket.compareAndSet(entry, expected)),
        last: (key) => request(() => this.bucket.last(key)),
        next: (key, after) => request(() => this.bucket.next(key, after)),
        erase: (key, through) => request(() => this.bucket.erase(key, through)),
      },
      log: { publish: (operation, revision) => request(() => this.#append({ operation, revision })) },
      metas: { set: (key, meta) => this.#do(replica, () => request(() => this.#note(key, meta))) },
      digest,
    })
    return replica
  }

  #append(logged: Logged): void {
    this.#world.writes.stamp(logged.operation.stamp, this.bucket.writeAt(logged.revision))
    this.#log.push(logged)
  }

  #note(key: string, meta: Meta | undefined): void {
    if (meta === undefined) throw new Error(`the stamp of ${key} was dropped, although no bucket loses entries`)
    if (!isNoted(this.#metas.get(key), meta)) this.#metas.set(key, meta)
    for (let next = this.#log[this.#noted]; next !== undefined; next = this.#log[this.#noted]) {
      const { operation, revision } = next
      if (!isNoted(this.#metas.get(operation.key), { revision, stamp: operation.stamp })) return
      this.#noted += 1
    }
  }
}

/** Whether the stored stamp is up to date. An entry that was published twice has two stamps. */
function isNoted(known: Meta | undefined, { revision, stamp }: Pick<Meta, 'revision' | 'stamp'>): boolean {
  if (known === undefined) return false
  return known.revision > revision || (known.revision === revision && compareStamps(known.stamp, stamp) >= 0)
}

function digest({ key, value }: Pick<BucketEntry, 'key' | 'value'>, { ts, node }: Stamp): Digest {
  let [low, high] = [7, 11]
  for (const unit of `${key} ${ts} ${node} ${value}`) {
    low = (Math.imul(low, 31) + unit.charCodeAt(0)) >>> 0
    high = (Math.imul(high, 37) + unit.charCodeAt(0)) >>> 0
  }
  return [low, high]
}
