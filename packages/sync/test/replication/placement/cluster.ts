/** Placed engines under virtual time. A node's region is the first two letters of its name. */
import { type Actor, boundedCounter, Doc, type SchemaDoc, struct } from '@joinery/core'
import {
  type Access,
  type DropRecord,
  type EpochRecord,
  isPlacementKey,
  type Listing,
  PlacedEngine,
  type PlacedInput,
  type PlacedOptions,
  type PlacedOutput,
  type PlacementChange,
  type PlacementRule,
} from '@joinery/sync/placement'
import {
  durableRosterOf,
  type IncarnationKey,
  type IncarnationWrite,
  type RosterEntry,
} from '@joinery/sync/replication'
import { Network, Schedule, seededRandom } from '@joinery/testing'
import { newActor, schema } from '../nodes.ts'

export type TestDoc = ReturnType<typeof open>

function open({ incarnation }: IncarnationKey, parts: readonly Uint8Array[], actor: Actor) {
  return parts.length === 0 ? new Doc({ schema, actor, incarnation }) : Doc.load(parts, { schema, actor })
}

const nameOf = ({ document, incarnation }: IncarnationKey): string => `${document} ${incarnation}`

export function adding(tag: string): Extract<Access, { kind: 'edit' }> {
  return { kind: 'edit', write: (doc) => (doc as TestDoc).change(({ tags }) => void tags.add(tag)) }
}

export const stockOf = (doc: TestDoc) => doc.field('shop', struct({ stock: boundedCounter() })).stock
export const minting: Access = { kind: 'edit', write: (doc) => doc.change(() => stockOf(doc as TestDoc).increment(5)) }

export class Cluster {
  readonly schedule = new Schedule()
  readonly network: Network
  readonly engines = new Map<string, PlacedEngine>()
  readonly disks = new Map<string, Map<string, IncarnationWrite>>()
  readonly rosters = new Map<string, Map<string, RosterEntry>>()
  readonly checkpoints = new Map<string, string>()
  /** What each node reports of the addresses that it was told to join. By default, it has reached all. */
  readonly joins = new Map<string, 'none' | 'pending'>()
  /** Messages for which this returns true are lost. */
  loses: (from: string, to: string, bytes: Uint8Array) => boolean = () => false
  readonly outputs: PlacedOutput[] = []
  /** The bandwidth of each link. Messages queue behind each other. */
  bytesPerMs = Number.POSITIVE_INFINITY
  readonly #busyUntil = new Map<string, number>()
  readonly #outcomes = new Map<number, PlacedOutput>()
  readonly #actors = new Map<string, Actor>()
  readonly #drops = new Map<string, readonly DropRecord[]>()
  readonly #epochs = new Map<string, EpochRecord>()
  readonly #storeIds = new Map<string, string>()
  readonly #wakes = new Map<string, PlacedOutput>()
  readonly #random = seededRandom(2)
  readonly #options: (node: string) => Partial<PlacedOptions>
  #tickets = 0

  constructor(nodes: readonly string[], { loss = 0, options = (_node: string): Partial<PlacedOptions> => ({}) } = {}) {
    this.#options = options
    this.network = new Network(this.schedule, seededRandom(1), {
      faults: { loss, bursts: 0, duplication: loss, lateness: 0, delayMs: { min: 10, max: 40 } },
      deliver: (from, to, bytes) => this.handle(to, { type: 'message', from, bytes }),
    })
    for (const node of nodes) this.start(node)
    this.run(1_000)
  }

  start(node: string, peers: Iterable<string> = this.engines.keys()): void {
    if (!this.rosters.has(node)) {
      this.rosters.set(node, new Map())
      this.#storeIds.set(node, `${node} ${this.schedule.nowMs}`)
    }
    const disk = this.disks.get(node) ?? new Map<string, IncarnationWrite>()
    this.disks.set(node, disk)
    this.#actors.set(node, this.#actors.get(node) ?? newActor(node))
    const engine: PlacedEngine = new PlacedEngine({
      node,
      region: node.slice(0, 2),
      digestKey: new Uint8Array(16),
      drops: this.#drops.get(node) ?? [],
      address: node,
      durableRoster: {
        entries: [...this.rosters.get(node)!.values()],
        storeId: this.#storeIds.get(node)!,
        joins: () => this.joins.get(node) ?? 'reached',
        onChange: (entry) => void this.rosters.get(node)!.set(entry.node, entry),
      },
      checkpoint: this.checkpoints.get(node),
      epochRecord: this.#epochs.get(node),
      firstIncarnation: '1',
      random: (bound) => this.#random.below(bound),
      successor: ({ document, incarnation }) => ({ document, incarnation: String(Number(incarnation) + 1) }),
      open: (key, parts, choice) =>
        open(
          key,
          parts,
          choice === 'own' ? engine.actorFor(key.document, this.#actors.get(node)!, key.incarnation) : newActor(node),
        ),
      openBorrowed: open,
      newActor: () => newActor(node),
      ...this.#options(node),
    })
    this.engines.set(node, engine)
    this.handle(node, {
      type: 'start',
      lives: [...disk.values()].map((each) => ({ ...each, ended: each.kind === 'end' })),
    })
    for (const other of peers) {
      if (other === node) continue
      this.handle(node, { type: 'peer', node: other, region: other.slice(0, 2), address: other })
      this.handle(other, { type: 'peer', node, region: node.slice(0, 2), address: node })
    }
  }

  stop(...nodes: readonly string[]): void {
    for (const node of nodes) this.engines.delete(node)
  }

  loseDisk(node: string): void {
    this.stop(node)
    for (const each of [this.disks, this.rosters, this.checkpoints, this.#drops, this.#epochs, this.#actors])
      each.delete(node)
  }

  stateOf(node: string): string | undefined {
    return durableRosterOf(this.engines.get(node)!.engine)?.state
  }

  run(ms = 20_000): void {
    this.schedule.runUntil(this.schedule.nowMs + ms)
  }

  /** Returns the nodes whose disks have any incarnation of a document. */
  holders(document: string): string[] {
    const has = (key: IncarnationKey): boolean => key.document === document && !isPlacementKey(key)
    return [...this.disks]
      .filter(([, disk]) => [...disk.values()].some(has))
      .map(([node]) => node)
      .sort()
  }

  place(node: string, rule: PlacementRule): string {
    return this.change(node, { kind: 'place', rule })
  }

  change(node: string, change: PlacementChange): string {
    return codeOf(this.#ask(node, (ticket) => ({ type: 'change-placement', ticket, change })))
  }

  /** Returns `admitted` or an error code. */
  access(node: string, document: string, access: Access): string {
    return codeOf(this.#ask(node, (ticket) => ({ type: 'access', ticket, document, access })))
  }

  /** Returns a document's tags, or what `view` returns, or an error code. */
  read(node: string, document: string, view = (doc: TestDoc): unknown => doc.toJSON().tags.toSorted()): unknown {
    let seen: unknown
    const look = (doc: SchemaDoc): void => {
      seen = view(doc as TestDoc)
    }
    const code = this.access(node, document, { kind: 'read', look })
    return code === 'admitted' ? seen : code
  }

  list(node: string): Listing {
    const { documents, unanswered } = this.#ask(node, (ticket) => ({ type: 'list', ticket })) as Listing
    return { documents, unanswered }
  }

  #ask(node: string, input: (ticket: number) => PlacedInput): PlacedOutput | undefined {
    this.#tickets += 1
    const ticket = this.#tickets
    this.handle(node, input(ticket))
    for (let i = 0; i < 12_000 && !this.#outcomes.has(ticket); i += 1) this.run(5)
    return this.#outcomes.get(ticket)
  }

  handle(node: string, input: PlacedInput): void {
    const engine = this.engines.get(node)
    const later = (ms: number, task: () => PlacedInput | false): void => {
      this.schedule.after(ms, () => {
        const next = this.engines.get(node) === engine && task()
        if (next) this.handle(node, next)
      })
    }
    for (const output of engine?.handle(input, this.schedule.nowMs) ?? []) {
      this.outputs.push(output)
      if ('ticket' in output) this.#outcomes.set(output.ticket, output)
      else if (output.type === 'send') this.#send(node, output.to, output.bytes)
      else if (output.type === 'wake') {
        this.#wakes.set(node, output)
        later(
          Math.max(0, output.atMs - this.schedule.nowMs),
          () => this.#wakes.get(node) === output && { type: 'wake' },
        )
      } else later(5, () => this.#useDisk(node, output))
    }
  }

  #send(from: string, to: string, bytes: Uint8Array): void {
    if (this.loses(from, to, bytes)) return
    const { nowMs } = this.schedule
    const link = `${from} ${to}`
    const sentMs = Math.max(nowMs, this.#busyUntil.get(link) ?? 0) + Math.floor(bytes.length / this.bytesPerMs)
    this.#busyUntil.set(link, sentMs)
    if (sentMs === nowMs) this.network.send(from, to, bytes)
    else this.schedule.after(sentMs - nowMs, () => this.network.send(from, to, bytes))
  }

  #useDisk(node: string, output: PlacedOutput): PlacedInput | false {
    const disk = this.disks.get(node)!
    if (output.type === 'load')
      return { type: 'loaded', life: output.life, parts: disk.get(nameOf(output.life))?.parts ?? [] }
    if (output.type === 'drop') {
      this.#drops.set(node, [...(this.#drops.get(node) ?? []), ...output.records])
      for (const key of output.lives) disk.delete(nameOf(key))
      return { type: 'dropped' }
    }
    if (output.type === 'collect') {
      for (const key of output.lives) disk.delete(nameOf(key))
      return { type: 'collected' }
    }
    if (output.type === 'store-epoch') {
      this.#epochs.set(node, output.record)
      return { type: 'epoch-stored' }
    }
    if (output.type === 'checkpoint') {
      this.checkpoints.set(node, output.value)
      return { type: 'recorded' }
    }
    if (output.type !== 'write') return false
    const { write } = output
    const before = write.kind === 'append' ? (disk.get(nameOf(write))?.parts ?? []) : []
    disk.set(nameOf(write), { ...write, parts: [...before, ...write.parts] })
    return { type: 'stored', write: write.write }
  }
}

function codeOf(outcome: PlacedOutput | undefined): string {
  if (outcome?.type !== 'refused') return outcome?.type ?? 'no outcome'
  return (outcome.error as { code?: string }).code ?? outcome.error.message
}
