/** Injected faults. All are scheduled from the seed before a run begins, and end when the cluster heals. */
import type { SeededRandom } from '../random.ts'
import type { Network } from './network.ts'
import type { Schedule } from './schedule.ts'
import type { SimNode } from './sim-node.ts'

export interface World {
  readonly schedule: Schedule
  readonly network: Network
  readonly random: SeededRandom
  readonly nodes: readonly SimNode[]
  /** The time at which faults stop. */
  readonly endMs: number
  /** Exempts a node from the durability checks for the rest of the run. */
  readonly excuse: (node: SimNode) => void
  /** Exempts the writes that a node has acknowledged so far from the durability checks. */
  readonly forget: (node: SimNode) => void
  /** Performs a random user operation on a node. */
  readonly write: (node: SimNode) => unknown
}

export type Fault = (world: World) => void

export function pick<T>(random: SeededRandom, items: readonly T[]): T {
  return items[random.below(items.length)] as T
}

/** Nodes crash at random times and restart. */
export const crashes: Fault = ({ schedule, random, nodes, endMs }) => {
  for (let count = 2 + random.below(nodes.length); count > 0; count -= 1) {
    const node = pick(random, nodes)
    schedule.at(random.below(endMs), () => {
      if (!node.isUp) return
      node.crash()
      schedule.after(random.below(5000), () => {
        if (!node.isUp) node.start()
      })
    })
  }
}

/** Corrupts a node's disk. Data that only this node had is allowed to be lost. */
export const rot: Fault = ({ schedule, random, nodes, endMs, excuse }) => {
  const node = pick(random, nodes)
  schedule.at(endMs / 2 + random.below(endMs / 2), () => {
    excuse(node)
    if (!node.isUp) return
    node.crash()
    node.disk.rot(random)
    node.start()
  })
}

/** Restores a node's disk from an old backup. Newer data that only this node had is allowed to be lost. */
export const backups: Fault = ({ schedule, random, nodes, endMs, excuse }) => {
  const node = pick(random, nodes)
  const takenMs = random.below(endMs / 2)
  schedule.at(takenMs, () => {
    const image = node.disk.image()
    schedule.at(takenMs + random.below(endMs - takenMs), () => {
      excuse(node)
      node.restore(image)
    })
  })
}

/**
 * Restores an old copy of a node's disk up to three times, undetected by the store. The node writes before it learns of
 * its lost changes, and so reuses dots. Writes acknowledged before a restore may be lost; later ones must survive.
 */
export const clones: Fault = ({ schedule, random, nodes, network, endMs, forget, write }) => {
  const node = pick(random, nodes)
  const takenMs = random.below(endMs / 3)
  schedule.at(takenMs, () => {
    const image = node.disk.image()
    for (let i = 0; i < 3; i += 1) schedule.after(random.below(3_000), () => write(node))
    let atMs = 5_000
    for (let times = 1 + random.below(3); times > 0; times -= 1) {
      schedule.after(atMs, () => {
        // Isolate the node, sometimes with one peer that then builds on the forked branch.
        const [first, ...others] = random.shuffle(nodes.filter((other) => other !== node))
        const some = random.below(2) === 0 || first === undefined ? [node] : [node, first]
        each(some, others, (a, b) => network.cut(a, b))
        forget(node)
        node.restoreUnnoticed(image)
        for (const writer of [...some, node, node]) {
          for (let i = 0; i < 2; i += 1) schedule.after(100 + random.below(2_000), () => write(writer))
        }
        schedule.after(3_000, () => each(some, others, (a, b) => network.mend(a, b)))
      })
      atMs += 500 + random.below(endMs / 4)
    }
  })
}

/** The nodes are partitioned into two groups for a while. */
export const partitions: Fault = ({ schedule, random, nodes, network, endMs }) => {
  for (let count = 1 + random.below(2); count > 0; count -= 1) {
    const [some, others] = halves(random, nodes)
    const from = random.below(endMs / 2)
    schedule.at(from, () => each(some, others, (a, b) => network.cut(a, b)))
    schedule.at(from + random.below(endMs - from), () => each(some, others, (a, b) => network.mend(a, b)))
  }
}

/** A node is disconnected or down for most of the run, while the others delete documents and compact logs. */
export const absence: Fault = ({ schedule, random, nodes, network, endMs }) => {
  const node = pick(random, nodes)
  const others = nodes.filter((other) => other !== node)
  const isOff = random.below(2) === 0
  schedule.at(endMs / 10 + random.below(endMs / 5), () => {
    each([node], others, (a, b) => network.cut(a, b))
    if (isOff && node.isUp) node.crash()
  })
}

/** Links lose all messages in one direction. */
export const oneWayCuts: Fault = ({ schedule, random, nodes, network, endMs }) => {
  for (let count = nodes.length; count > 0; count -= 1) {
    const [from, to] = random.shuffle(nodes.map(({ name }) => name)) as [string, string]
    const atMs = random.below(endMs)
    schedule.at(atMs, () => network.cut(from, to))
    schedule.at(atMs + random.below(endMs - atMs), () => network.mend(from, to))
  }
}

/** A node is repeatedly cut off and connected again. */
export const flapping: Fault = ({ schedule, random, nodes, network, endMs }) => {
  const node = pick(random, nodes)
  const others = nodes.filter((other) => other !== node)
  for (let atMs = random.below(1000), isCut = false; atMs < endMs; atMs += 200 + random.below(1500), isCut = !isCut) {
    const cuts = !isCut
    schedule.at(atMs, () => each([node], others, (a, b) => (cuts ? network.cut(a, b) : network.mend(a, b))))
  }
}

/** Wall clocks have errors of up to a second, and jump by up to an hour. */
export const clocks: Fault = ({ schedule, random, nodes, endMs }) => {
  for (const node of nodes) {
    node.skewMs = random.below(2001) - 1000
    if (random.below(3) > 0) continue
    schedule.at(random.below(endMs), () => {
      node.skewMs += random.below(7_200_001) - 3_600_000
    })
  }
}

export function losses(loss: number): Fault {
  return ({ network }) => {
    network.faults.loss = loss
  }
}

export const bursts: Fault = ({ network }) => {
  network.faults.bursts = 0.2
}

export const disorder: Fault = ({ network }) => {
  network.faults.duplication = 0.1
  network.faults.lateness = 0.1
}

function halves(random: SeededRandom, nodes: readonly SimNode[]): [SimNode[], SimNode[]] {
  const shuffled = random.shuffle([...nodes])
  const size = 1 + random.below(nodes.length - 1)
  return [shuffled.slice(0, size), shuffled.slice(size)]
}

export function each(
  some: readonly SimNode[],
  others: readonly SimNode[],
  run: (from: string, to: string) => void,
): void {
  for (const a of some) {
    for (const b of others) {
      run(a.name, b.name)
      run(b.name, a.name)
    }
  }
}
