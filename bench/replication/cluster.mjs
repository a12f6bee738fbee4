/**
 * Nodes of the production engine under virtual time: messages are encoded, counted and decoded for real, writes take
 * some milliseconds, links 20 to 120. From 200 nodes on membership is one view that all share and never changes:
 * probing would be most of what a simulation of thousands does, and it decides only whom to speak to.
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { actorId, Doc, defineSchema, HybridClock, lww, orSet, pnCounter, replicaId, text } from '@joinery/core'
import { hashKey, NodeEngine, Roster } from '@joinery/sync/replication'
import { Network, Schedule, seededRandom } from '@joinery/testing'

const schema = defineSchema({ tags: orSet(), votes: pnCounter(), title: lww(), notes: text() })
const digestKey = new Uint8Array(16).fill(9)
const SHARED_FROM = 200
/** Links that were cut together stand again within this time. */
const MENDED_WITHIN_MS = 300

export const compression = {
  deflate: (bytes) => new Uint8Array(deflateRawSync(bytes, { level: 6 })),
  inflate: (bytes, length) => new Uint8Array(inflateRawSync(bytes, { maxOutputLength: Math.max(1, length) })),
}

export class Cluster {
  schedule = new Schedule()
  /** Told of what an engine puts out. */
  observe = () => {}
  engines = []
  #random
  #peers
  #linkOf
  /** What is durable on each node, by document. */
  #stores

  /** `linkOf(from, to)` returns the `loss` and `delayMs` of a link, if links differ. */
  constructor({ nodes, regions = 3, loss = 0, seed = 1, limits = {}, linkOf, measureLinks }) {
    this.#linkOf = linkOf
    this.#random = seededRandom(seed)
    const faults = { loss, bursts: 0, duplication: 0, lateness: 0, delayMs: { min: 20, max: 120 } }
    this.network = new Network(this.schedule, seededRandom(seed + 1), {
      faults,
      deliver: (_from, to, bytes) => this.#handle(Number(to.slice(1)), { type: 'message', from: _from, bytes }),
    })
    this.#stores = Array.from({ length: nodes }, () => new Map())
    const peers = Array.from({ length: nodes }, (_, i) => ({ node: `n${i}`, region: `r${i % regions}` }))
    this.#peers = peers
    const shared = nodes >= SHARED_FROM ? { roster: new Roster(peers, hashKey(digestKey)) } : {}
    this.sharesMembers = nodes >= SHARED_FROM
    this.wakes = new Array(nodes).fill(0)
    this.engines = peers.map(({ node, region }, i) => {
      const random = seededRandom(seed * 1000 + i)
      const epoch = new Uint8Array(12)
      new DataView(epoch.buffer).setUint32(8, i * 2654435761)
      new DataView(epoch.buffer).setUint32(0, i * 2246822519)
      const clock = new HybridClock(() => 1_767_225_600_000 + this.schedule.nowMs)
      const actor = { id: actorId(replicaId(node), epoch), clock }
      const open = ({ incarnation }, parts) =>
        parts.length === 0 ? new Doc({ schema, actor, incarnation }) : Doc.load(parts, { schema, actor })
      const options = { node, region, open, digestKey, compression, limits, random: (bound) => random.below(bound) }
      return new NodeEngine({ ...options, ...shared, measureLinks })
    })
    for (const [i] of this.engines.entries()) this.#handle(i, { type: 'start', lives: [] })
    if (!this.sharesMembers) {
      for (const [i] of this.engines.entries()) {
        // Everybody knows the first two.
        for (const { node, region } of peers.slice(0, 2)) this.#handle(i, { type: 'peer', node, region, address: node })
      }
    }
  }

  edit(index, document, write) {
    this.#handle(index, { type: 'edit', life: { document, incarnation: 'life' }, ticket: 0, write })
  }

  submit(index, document, changes) {
    this.#handle(index, { type: 'submit', life: { document, incarnation: 'life' }, ticket: 0, changes })
  }

  /** Cuts nodes off from all others. */
  cut(indices) {
    this.#across(indices, (a, b) => this.network.cut(`n${a}`, `n${b}`))
  }

  /** Connects them again, and tells both ends of each link, as a transport does: one link after the other. */
  mend(indices) {
    this.#across(indices, (a, b) => this.network.mend(`n${a}`, `n${b}`))
    this.#across(indices, (a, b) => {
      if (a > b) return
      this.schedule.after(this.#random.below(MENDED_WITHIN_MS), () => {
        this.#handle(a, { type: 'peer', ...this.#peers[b], address: `n${b}` })
        this.#handle(b, { type: 'peer', ...this.#peers[a], address: `n${a}` })
      })
    })
  }

  /** Both directions of each link between these and the others. */
  #across(indices, perform) {
    for (const [a] of this.engines.entries()) {
      for (const [b] of this.engines.entries()) if (indices.includes(a) !== indices.includes(b)) perform(a, b)
    }
  }

  run(ms) {
    this.schedule.runUntil(this.schedule.nowMs + ms)
  }

  #store(index, { document, kind, parts, summary }) {
    const store = this.#stores[index]
    const before = kind === 'append' ? (store.get(document)?.parts ?? []) : []
    store.set(document, { parts: [...before, ...parts], summary })
  }

  #send(index, { to, bytes }) {
    Object.assign(this.network.faults, this.#linkOf?.(index, Number(to.slice(1))))
    this.network.send(`n${index}`, to, bytes)
  }

  #handle(index, input) {
    const { schedule } = this
    for (const output of this.engines[index].handle(input, schedule.nowMs)) {
      this.observe(index, output)
      if (output.type === 'send') this.#send(index, output)
      else if (output.type === 'write') {
        schedule.after(1 + this.#random.below(5), () => {
          this.#store(index, output.write)
          this.#handle(index, { type: 'stored', write: output.write.write })
        })
      } else if (output.type === 'load') {
        schedule.after(1 + this.#random.below(5), () => {
          const stored = this.#stores[index].get(output.life.document)
          this.#handle(index, { type: 'loaded', life: output.life, ...(stored ?? { parts: [] }) })
        })
      } else if (output.type === 'wake') {
        this.wakes[index] += 1
        const wake = this.wakes[index]
        schedule.at(output.atMs, () => {
          if (wake === this.wakes[index]) this.#handle(index, { type: 'wake' })
        })
      }
    }
  }
}

export const edits = {
  add: (text) => (doc) => doc.change(({ tags }) => tags.add(text)),
  title: (text) => (doc) => doc.change(({ title }) => title.set(text)),
  vote: () => (doc) => doc.change(({ votes }) => votes.increment()),
  type: (letter) => (doc) => doc.change(({ notes }) => notes.insert(notes.length, letter)),
}

/** A change of a document by somebody who is no node. */
export function foreignDocument(name) {
  const clock = new HybridClock(() => 1_767_225_600_000)
  const actor = { id: actorId(replicaId(name), new Uint8Array(12).fill(name.length)), clock }
  return new Doc({ schema, actor, incarnation: 'life' })
}
