/** Replicas of one bucket in a simulation: random writes, steps in any order, broken links and crashes. */
import { historySeed, type SeededRandom, seededRandom } from '@joinery/testing'
import { describe, expect, it } from 'vitest'
import { BlockClock } from '../src/merge/block-clock.ts'
import type { Bucket, Operation } from '../src/merge/ports.ts'
import { Replica } from '../src/merge/replica.ts'
import { digestOf } from '../src/nats/digest.ts'
import { Writes } from './simulator/sim-bucket.ts'
import { SimSite, type SimWorld } from './simulator/sim-site.ts'
import { Steps } from './simulator/steps.ts'

const RUNS = process.env.JOINERY_SOAK === undefined ? 40 : 20_000
const ACTIONS = 200
/** More steps than any run needs, to detect endless loops. */
const STEPS_MAX = 50_000

const nothing = async (): Promise<undefined> => undefined
const emptyBucket: Bucket = { write: nothing, last: nothing, next: nothing, erase: nothing }

function worldOf(random: SeededRandom): SimWorld {
  return { random, steps: new Steps(random), writes: new Writes() }
}

/** Sites also receive their own operations, which may arrive after a crash. */
function pull(sites: readonly SimSite[]): void {
  for (const site of sites) for (const other of sites) site.pull(other)
}

/** Runs all pending steps. */
async function finish({ steps }: SimWorld, sites: readonly SimSite[]): Promise<void> {
  const isQuiet = (): boolean => sites.every((site) => !site.isBusy && sites.every((other) => site.hasAllOf(other)))
  for (let i = 0; !isQuiet(); i += 1) {
    if (i > STEPS_MAX) throw new Error('it never comes to an end')
    pull(sites)
    await steps.take()
  }
}

function text(value: string): Uint8Array {
  return new TextEncoder().encode(value)
}

/** Runs a random history. Throws unless all sites become equal, without what a user had replaced or purged. */
async function play(seed: number, hasPurges = false): Promise<void> {
  const random = seededRandom(seed)
  const world = worldOf(random)
  const sites = ['a', 'b', 'c'].slice(0, 2 + random.below(2)).map((node) => new SimSite(node, world))
  const keys = ['x', 'y', 'z'].slice(0, 1 + random.below(3))
  const any = <Item>(items: readonly Item[]): Item => items[random.below(items.length)] as Item
  let linked = true
  for (let i = 0; i < ACTIONS; i += 1) {
    const site = any(sites)
    const action = random.below(20)
    if (action < 3) site.bucket.put(any(keys), random.below(3) === 0 ? undefined : text(`value ${i}`))
    else if (action === 3) linked = random.below(3) > 0
    else if (action === 4 && site.isRunning) site.stop()
    else if (action < 7 && !site.isRunning) site.start()
    else if (action === 7 && hasPurges) site.bucket.purge(any(keys))
    else await world.steps.take()
    if (linked) pull(sites)
  }
  for (const site of sites) if (!site.isRunning) site.start()
  await finish(world, sites)
  const [first] = sites as [SimSite]
  for (const site of sites) {
    expect(site.dump()).toEqual(first.dump())
    expect(site.sums()).toEqual(first.sums())
  }
  const lost = first.bucket.entries().filter(({ write }) => world.writes.isReplaced(write))
  expect(lost.map(({ key }) => key)).toEqual([])
  for (const { bucket } of sites)
    expect(bucket.history().filter(({ write }) => world.writes.isPurged(write))).toEqual([])
}

describe('replicas of a bucket', () => {
  // In this history, an operation that was published before a crash arrives after its repetition.
  it.each([20_263_034, 20_276_361])('end equal where an entry got two stamps (seed %i)', (seed) => play(seed))

  it('replicate the purge of a key whose first stamp was lost in a crash', () => play(20_260_893, true))

  it('become equal, and never with a value that a user has seen and replaced or purged', async () => {
    for (let run = 0; run < RUNS; run += 1) {
      const seed = historySeed + run
      await play(seed, run % 2 === 1).catch((cause) => {
        throw new Error(`seed ${seed}: ${cause.message}`, { cause })
      })
    }
  })

  it('assign a later stamp to a reply, even if the clock has not advanced', async () => {
    const world = worldOf(seededRandom(1))
    // With equal times, the write of `z` would win.
    const [a, z] = ['a', 'z'].map((node) => new SimSite(node, world)) as [SimSite, SimSite]
    z.start()
    for (const key of [...'abcdefghijklm', 'x']) z.bucket.put(key, text('first'))
    await finish(world, [z])
    a.start()
    while (a.bucket.last('x') === undefined) {
      a.pull(z)
      await world.steps.take()
    }
    a.stop()
    a.bucket.put('x', text('answer'))
    a.start()
    await finish(world, [a])
    await finish(world, [a, z])
    expect(new TextDecoder().decode(z.bucket.last('x')?.value)).toBe('answer')
  })

  it('do not publish deletions of keys that were purged or forgotten', async () => {
    const told: Operation[] = []
    const replica = new Replica({
      node: 'a',
      clock: new BlockClock({ reserved: 0, size: 10, reserve: async () => {} }),
      bucket: emptyBucket,
      log: { publish: async (operation) => void told.push(operation) },
      metas: { set: () => {} },
      digest: digestOf,
    })
    await replica.entry({ key: 'purged', value: text('1'), revision: 1, stamp: undefined })
    replica.remember('forgotten', { revision: 2, stamp: { ts: 1, node: 'b' }, deleted: false })
    await replica.check('forgotten', 0)
    told.splice(0)
    for (const key of ['purged', 'forgotten']) await replica.repeat(key)
    expect(told).toEqual([])
    // With the same stamp, an existing value wins over a deletion.
    const stamp = { ts: 1, node: 'b' }
    await replica.entry({ key: 'tied', value: text('here'), revision: 3, stamp })
    await replica.operation({ key: 'tied', value: text('there'), stamp, replaces: undefined })
    expect(told.map(({ value }) => value && new TextDecoder().decode(value))).toEqual(['there'])
  })

  it('do not publish known entries again, even if the clock of the bucket was set back', async () => {
    const told: Operation[] = []
    const replica = new Replica({
      node: 'a',
      clock: new BlockClock({ reserved: 0, size: 10, reserve: async () => {} }),
      bucket: emptyBucket,
      log: { publish: async (operation) => void told.push(operation) },
      metas: { set: () => {} },
      digest: digestOf,
    })
    replica.remember('x', { revision: 7, stamp: { ts: 3, node: 'a' }, deleted: false })
    replica.resume({ revision: 7, rememberedMs: 1_000 })
    await replica.entry({ key: 'x', value: text('1'), revision: 7, stamp: undefined, writtenMs: 5_000 })
    expect([told, replica.resumed(7)]).toEqual([[], { missing: [], intact: 7 }])
  })
})
