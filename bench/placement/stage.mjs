/** A cluster of the simulator without faults, and what can be measured on it. */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { seededRandom } from '@joinery/testing'
import { PlacedCluster } from '../../packages/testing/dist/simulator/placement/placed-cluster.js'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc')

const WRITE_INTERVAL_MS = 20
const SETTLED_WITHIN_S = 600

export class Stage {
  /** The number of documents that nodes have dropped after handing them over. */
  dropped = 0
  #random = seededRandom(1)
  #cluster

  /** Without `copies`, there is no rule and every node stores everything. */
  constructor(nodes, copies, compression) {
    const observe = (_, output) => {
      if (output.type === 'drop') this.dropped += output.lives.length
    }
    this.#cluster = new PlacedCluster({ seed: 1, nodes, regions: 3, compression, writeFailures: 0, observe })
    if (copies)
      this.#request({ type: 'change-placement', change: { kind: 'place', rule: { pattern: 'doc/*', copies } } })
    this.run(60_000)
  }

  get nowMs() {
    return this.#cluster.schedule.nowMs
  }

  run(ms) {
    this.#cluster.schedule.runUntil(this.nowMs + ms)
  }

  /** Appends random letters to each document, through random nodes. */
  write(documents, letters) {
    for (let i = 0; i < documents; i += 1) {
      const text = String.fromCharCode(...Array.from({ length: letters }, () => 97 + this.#random.below(26)))
      const write = (doc) => doc.change(({ notes }) => notes.insert(notes.length, text))
      this.#request({ type: 'access', document: `doc/${i}`, access: { kind: 'edit', write } })
      this.run(WRITE_INTERVAL_MS)
    }
    this.run(10_000)
  }

  /** Adds a node, and waits until all hand-overs have finished. */
  join() {
    const { name } = this.#cluster.join()
    const isDone = ({ placed }) => {
      const status = placed.status()
      return status?.nodes.some(({ node }) => node === name) && status.handOver.remaining + status.receiving === 0
    }
    for (let seconds = 0; !this.#cluster.nodes.every(isDone); seconds += 1) {
      if (seconds === SETTLED_WITHIN_S) throw new Error(`the hand-over to ${name} did not finish`)
      this.run(1_000)
    }
  }

  /** Returns what all nodes send during an action, and how long it takes. */
  traffic(action) {
    const { counted } = this.#cluster.network
    const before = { ...counted, ms: this.nowMs }
    action()
    return {
      bytes: counted.bytes - before.bytes,
      messages: counted.messages - before.messages,
      seconds: (this.nowMs - before.ms) / 1000,
    }
  }

  /** Returns the number and size of the documents on each disk. */
  disks() {
    return this.#cluster.nodes.map(({ disk }) => {
      const keys = disk.incarnations().filter(({ document }) => document.startsWith('doc/'))
      return {
        documents: keys.length,
        bytes: keys.flatMap((key) => disk.parts(key)).reduce((sum, part) => sum + part.length, 0),
      }
    })
  }

  /** Stops all nodes, and returns the memory that this frees. */
  stop() {
    const { nodes } = this.#cluster
    // The simulated disks share names and buffers with the engines, which would otherwise not be counted.
    for (const { disk } of nodes) disk.restore(new Map())
    const before = memory()
    for (const node of nodes) node.crash()
    return before - memory()
  }

  #request(input) {
    const { nodes } = this.#cluster
    this.#cluster.request(nodes[this.#random.below(nodes.length)], input, ({ error }) => {
      if (error) throw error
    })
  }
}

export function memory() {
  collect()
  collect()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}
