/**
 * The process that opens a filled catalog: `reader.mjs DIRECTORY RUNS`. It answers with the seconds until the first
 * answer and until all documents are read, its memory at both times, and the times of queries, as a node does that was
 * restarted.
 */
import { catalogLoaded } from '@joinery/catalog'
import { queries } from './queries.mjs'
import { settled, startAt } from './stage.mjs'

const [directory, runs] = process.argv.slice(2)
const WARM_UPS = 20

const fromMs = performance.now()
const secondsSince = () => (performance.now() - fromMs) / 1000

function usedBytes() {
  // Buffers that one collection frees are only subtracted by the next.
  globalThis.gc()
  globalThis.gc()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

const node = await startAt(directory, 'node1', [], { early: true })
node.catalog.query({ q: 'status:failed', sort: '-created_at' })
const answer = secondsSince()
const early = usedBytes()
const combining = await settled()
const combined = usedBytes()
const idle = secondsSince()
await catalogLoaded(node.catalog)
const seconds = { answer, combining, loaded: answer + secondsSince() - idle }
const loaded = usedBytes()

const times = {}
for (const [name, { request }] of Object.entries(queries)) {
  times[name] = []
  for (let i = -WARM_UPS; i < Number(runs); i += 1) {
    const sinceMs = performance.now()
    node.catalog.query(request(Math.abs(i)))
    if (i >= 0) times[name].push(performance.now() - sinceMs)
  }
}
await node.stop()
process.stdout.write(JSON.stringify({ seconds, early, combined, loaded, times }))
