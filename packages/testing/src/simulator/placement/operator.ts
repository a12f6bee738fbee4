/** Operators who change rules, add nodes and remove them, without waiting for each other or for hand-overs. */
import type { PlacementChange, PlacementRule } from '@joinery/sync/placement'
import type { SeededRandom } from '../../random.ts'
import { pick } from '../faults.ts'
import type { PlacedCluster } from './placed-cluster.ts'
import type { PlacedSimNode } from './placed-node.ts'

export const JOINS = 2
const DEPARTURES = 2
const RULE_CHANGES = 5
const POLL_MS = 500

/** The patterns whose rules change. `eu/*` stays in its region for the whole run. */
const patterns = ['data/*', 'data/*', 'data/1*', 'shop/*', '*']

export class Operator {
  readonly #cluster: PlacedCluster
  readonly #random: SeededRandom
  readonly #copies: number

  constructor(cluster: PlacedCluster, random: SeededRandom, copies: number) {
    this.#cluster = cluster
    this.#random = random
    this.#copies = copies
  }

  plan(endMs: number): void {
    const repeat = (count: number, withinMs: number, run: () => void): void => {
      for (let i = 0; i < count; i += 1) this.#cluster.schedule.at(this.#random.below(withinMs), run)
    }
    const copies = this.#copies
    const rules = [
      { pattern: 'eu/*', copies, regions: ['r0'] },
      { pattern: 'data/*', copies },
      { pattern: 'shop/*', nodes: this.#someNodes() },
    ]
    for (const rule of rules) repeat(1, Math.ceil(endMs / 10), () => this.#change({ kind: 'place', rule }))
    repeat(RULE_CHANGES, endMs, () => this.#changeRule())
    repeat(JOINS, endMs, () => this.#cluster.join())
    repeat(DEPARTURES, endMs, () => this.#depart())
    repeat(1, endMs, () => this.#retireBriefly())
  }

  /** Changes the placement through any node. */
  #change(change: PlacementChange, onAdmitted?: () => void): void {
    const { serving } = this.#cluster
    if (serving.length === 0) return
    this.#cluster.request(pick(this.#random, serving), { type: 'change-placement', change }, ({ type }) => {
      if (type === 'admitted') onAdmitted?.()
    })
  }

  /** Replaces or removes a rule, in half of the cases twice at the same moment. */
  #changeRule(): void {
    const random = this.#random
    const pattern = pick(random, patterns)
    for (let count = 1 + random.below(2); count > 0; count -= 1) {
      this.#change(
        random.below(4) === 0 ? { kind: 'unplace', pattern } : { kind: 'place', rule: this.#someRule(pattern) },
      )
    }
  }

  #someRule(pattern: string): PlacementRule {
    const random = this.#random
    const copies = this.#copies
    const regions = [pick(random, this.#cluster.nodes).region]
    return pick<PlacementRule>(random, [
      { pattern, copies: 1 + random.below(copies + 1) },
      { pattern, copies, lazy: true },
      { pattern, copies, weights: Array.from({ length: 256 }, (_, i) => i % 3) },
      { pattern, copies, regions },
      { pattern, copies, regions, confined: true },
      { pattern, nodes: this.#someNodes() },
    ])
  }

  #someNodes(): string[] {
    return this.#random.shuffle(this.#cluster.nodes.map(({ name }) => name)).slice(0, 2)
  }

  /** Takes a node's shards and gives them back, so that documents return to a node that has dropped them. */
  #retireBriefly(): void {
    const node = pick(this.#random, this.#cluster.nodes)
    this.#change({ kind: 'retire', node: node.name }, () => {
      this.#cluster.schedule.after(this.#random.below(10_000), () => {
        if (node.stage === 'member') this.#change({ kind: 'declare', node: node.name })
      })
    })
  }

  #depart(): void {
    const members = this.#cluster.nodes.filter(({ stage }) => stage === 'member')
    if (members.length <= DEPARTURES) return
    const node = pick(this.#random, members)
    this.#change({ kind: 'retire', node: node.name }, () => {
      if (node.stage !== 'member') return
      node.stage = 'leaving'
      this.#discardWhenEmpty(node)
    })
  }

  #discardWhenEmpty(node: PlacedSimNode): void {
    this.#cluster.schedule.after(POLL_MS, () => {
      if (this.#hasHandedOver(node)) {
        node.handle({ type: 'leave' })
        node.discard()
      } else this.#discardWhenEmpty(node)
    })
  }

  /** Uses only what `status` shows: no document remains to be moved, and a peer has those without a rule. */
  #hasHandedOver(node: PlacedSimNode): boolean {
    const placement = node.placed?.status()
    const isRetired = placement?.nodes.some((each) => each.node === node.name && each.isRetired)
    if (!isRetired || placement?.handOver.remaining !== 0 || this.#cluster.isBusy(node)) return false
    const status = node.engine?.status()
    return (
      status?.unstoredBytes === 0 &&
      this.#cluster.serving.some(({ engine }) => engine?.status().digest === status.digest)
    )
  }

  /** Gives up a node without telling it. */
  castOut(node: PlacedSimNode): void {
    node.crash()
    node.stage = 'outcast'
    this.tidy()
    this.unblockCollection()
  }

  /** Forgets the nodes that are gone, and admits those that joined while the outcome of a round was in doubt. */
  unblockCollection(): void {
    const { nodes, serving } = this.#cluster
    for (const node of serving) {
      node.handle({ type: 'rejoin' })
      for (const name of node.roster.keys()) {
        if (!nodes.some((each) => each.name === name)) node.handle({ type: 'forget', node: name })
      }
    }
  }

  /** Repairs what concurrent changes can leave behind: a declared node that is gone, or a rule without nodes. */
  tidy(): void {
    const { nodes, serving } = this.#cluster
    const status = serving[0]?.placed?.status()
    for (const { pattern, unavailable, shards } of status?.rules ?? []) {
      if (unavailable === shards) this.#change({ kind: 'place', rule: { pattern, copies: this.#copies } })
    }
    for (const { node, isRetired } of status?.nodes ?? []) {
      if (!isRetired && !nodes.some(({ name }) => name === node)) this.#change({ kind: 'retire', node })
    }
  }
}
