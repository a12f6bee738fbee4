/** A few nodes under virtual time, with stores that a test can look into, fail and damage. */
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { type Actor, actorId, Doc, defineSchema, HybridClock, lww, orSet, replicaId } from '@joinery/core'
import {
  type IncarnationKey,
  type IncarnationWrite,
  type Input,
  NodeEngine,
  type NodeOptions,
  type Output,
} from '@joinery/sync/replication'
import { Network, Schedule, seededRandom } from '@joinery/testing'
import { expect } from 'vitest'

export const schema = defineSchema({ tags: orSet<string>(), body: lww<string>() })
export const incarnation: IncarnationKey = { document: 'd', incarnation: 'life' }

export const compression: NonNullable<NodeOptions['compression']> = {
  deflate: (bytes) => new Uint8Array(deflateRawSync(bytes)),
  inflate: (bytes, length) => new Uint8Array(inflateRawSync(bytes, { maxOutputLength: Math.max(1, length) })),
}

/** By test file, so that a simulated history does not depend on the files that its worker ran before. */
const epochsByFile = new Map<string | undefined, number>()

export class Nodes {
  readonly schedule = new Schedule()
  readonly network: Network
  readonly engines = new Map<string, NodeEngine>()
  /** What each node put out, but for messages and timers. */
  readonly told: { readonly node: string; readonly output: Output }[] = []
  /** Stored writes by node, oldest first. */
  readonly stores = new Map<string, IncarnationWrite[]>()
  /** Writes of these nodes fail. */
  readonly failing = new Set<string>()
  /** Nodes are given what they ask their stores for; otherwise the test says what was read. */
  isReading = false
  /** Bytes sent, by kind of message. */
  readonly sent = new Map<number, number>()
  readonly #lastSent = new Map<number, Uint8Array>()
  readonly #wakes = new Map<string, number>()
  readonly #actors = new Map<string, Actor>()
  /** Nodes that were started again, and so find what is on their stores. */
  readonly #restarted = new Set<string>()
  #tickets = 0
  readonly #options: (name: string) => Partial<NodeOptions>

  constructor(names: readonly string[], options: Partial<NodeOptions> | ((name: string) => Partial<NodeOptions>) = {}) {
    this.#options = typeof options === 'function' ? options : () => options
    this.network = new Network(this.schedule, seededRandom(1), {
      faults: { loss: 0, bursts: 0, duplication: 0, lateness: 0, delayMs: { min: 10, max: 40 } },
      deliver: (from, to, bytes) => this.handle(to, { type: 'message', from, bytes }),
    })
    for (const name of names) this.open(name)
    for (const node of names) {
      for (const other of names)
        if (other !== node) this.handle(node, { type: 'peer', node: other, region: 'r', address: other })
    }
  }

  /** Starts a node again, as the actor that it was, with these parts on its store. */
  restart(name: string, parts: readonly Uint8Array[]): void {
    this.#restarted.add(name)
    // Also what was written since a copy was made is gone when that is put back.
    this.stores.set(name, [{ ...incarnation, write: 0, kind: 'replace', parts, summary: '' }])
    this.open(name)
    for (const node of this.engines.keys()) {
      if (node !== name) this.handle(name, { type: 'peer', node, region: 'r', address: node })
    }
  }

  open(name: string, options: Partial<NodeOptions> = this.#options(name)): void {
    const random = seededRandom(name.charCodeAt(0))
    const own = this.#actors.get(name) ?? newActor(name)
    this.#actors.set(name, own)
    const open: NodeOptions['open'] = ({ incarnation }, parts, choice) => {
      const actor = choice === 'own' ? own : newActor(name)
      return parts.length === 0 ? new Doc({ schema, actor, incarnation }) : Doc.load(parts, { schema, actor })
    }
    const digestKey = new Uint8Array(16)
    const base = { node: name, region: 'r', open, digestKey, random: (bound: number) => random.below(bound) }
    this.engines.set(name, new NodeEngine({ ...base, ...options }))
    this.stores.set(name, this.stores.get(name) ?? [])
    this.handle(name, { type: 'start', lives: this.#restarted.has(name) ? [{ ...incarnation, ended: false }] : [] })
    if (this.#restarted.has(name)) this.handle(name, { type: 'loaded', life: incarnation, parts: this.stored(name) })
  }

  edit(node: string, tag: string, key: IncarnationKey = incarnation): number {
    return this.write(node, (document) => document.change((root) => addTo(root, tag)), key)
  }

  write(node: string, write: Extract<Input, { type: 'edit' }>['write'], key: IncarnationKey = incarnation): number {
    this.#tickets += 1
    this.handle(node, { type: 'edit', life: key, ticket: this.#tickets, write })
    return this.#tickets
  }

  end(node: string, key: IncarnationKey = incarnation): number {
    this.#tickets += 1
    this.handle(node, { type: 'end', life: key, ticket: this.#tickets })
    return this.#tickets
  }

  run(ms: number): void {
    this.schedule.runUntil(this.schedule.nowMs + ms)
  }

  /** The message of a kind that was sent last. */
  lastSent(kind: number): Uint8Array {
    return this.#lastSent.get(kind) ?? new Uint8Array()
  }

  /** What is on the store of a node, of one life where there are several. */
  stored(node: string, key?: IncarnationKey): Uint8Array[] {
    const all = this.stores.get(node) ?? []
    const writes = key === undefined ? all : all.filter(({ document }) => document === key.document)
    const anew = writes.findLastIndex(({ kind }) => kind !== 'append')
    return writes.slice(Math.max(0, anew)).flatMap(({ parts }) => parts)
  }

  /** Nobody of the one group hears of the other. */
  part(some: readonly string[], others: readonly string[]): void {
    for (const a of some) {
      for (const b of others) {
        this.network.cut(a, b)
        this.network.cut(b, a)
      }
    }
  }

  /** They hear of each other again. */
  mend(some: readonly string[], others: readonly string[]): void {
    for (const a of some) {
      for (const b of others) {
        this.network.mend(a, b)
        this.network.mend(b, a)
      }
    }
  }

  /** Elements of the document in memory. */
  tags(node: string, key: IncarnationKey = incarnation): unknown {
    return (this.engines.get(node)?.document(key)?.toJSON() as { tags?: string[] } | undefined)?.tags?.toSorted()
  }

  /** What became of a ticket: `admitted`, a code, or nothing yet. */
  outcome(ticket: number): string | undefined {
    for (const { output } of this.told) {
      if (output.type === 'admitted' && output.ticket === ticket) return 'admitted'
      if (output.type === 'refused' && output.ticket === ticket) return (output.error as { code?: string }).code
    }
    return undefined
  }

  outputs<T extends Output['type']>(type: T, node?: string): Extract<Output, { type: T }>[] {
    return this.told.flatMap((each) =>
      each.output.type === type && (node === undefined || each.node === node)
        ? [each.output as Extract<Output, { type: T }>]
        : [],
    )
  }

  handle(node: string, input: Input): void {
    const engine = this.engines.get(node)
    if (engine === undefined) return
    for (const output of engine.handle(input, this.schedule.nowMs)) this.#perform(node, output)
  }

  #perform(node: string, output: Output): void {
    if (output.type === 'send') {
      const kind = (output.bytes[1] as number) & 0x7f
      this.sent.set(kind, (this.sent.get(kind) ?? 0) + output.bytes.length)
      this.#lastSent.set(kind, output.bytes)
      this.network.send(node, output.to, output.bytes)
    } else if (output.type === 'wake') {
      const wake = (this.#wakes.get(node) ?? 0) + 1
      this.#wakes.set(node, wake)
      this.schedule.at(output.atMs, () => {
        if (this.#wakes.get(node) === wake) this.handle(node, { type: 'wake' })
      })
    } else this.#tell(node, output)
  }

  #tell(node: string, output: Output): void {
    this.told.push({ node, output })
    if (output.type === 'load' && this.isReading) {
      const { life: key } = output
      this.schedule.after(5, () => this.handle(node, { type: 'loaded', life: key, parts: this.stored(node, key) }))
    }
    if (output.type !== 'write') return
    const { write } = output
    this.schedule.after(5, () => {
      const fails = this.failing.has(node)
      if (!fails) this.stores.get(node)?.push(write)
      this.handle(node, { type: fails ? 'store-failed' : 'stored', write: write.write })
    })
  }
}

function addTo(root: unknown, tag: string): void {
  ;(root as { tags: { add(tag: string): void } }).tags.add(tag)
}

export function newActor(name: string): Actor {
  const { testPath } = expect.getState()
  const epochs = (epochsByFile.get(testPath) ?? 0) + 1
  epochsByFile.set(testPath, epochs)
  const epoch = new Uint8Array(12)
  new DataView(epoch.buffer).setUint32(8, epochs)
  return { id: actorId(replicaId(name), epoch), clock: new HybridClock(() => 1_767_225_600_000) }
}
