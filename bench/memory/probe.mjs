/** Loaded into the measured host. Samples its memory, and reports when the parent asks. */
import { isMainThread } from 'node:worker_threads'

function usedBytes() {
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}

if (isMainThread) {
  let peak = 0
  setInterval(() => {
    peak = Math.max(peak, usedBytes())
  }, 20).unref()
  process.once('disconnect', () => process.exit())
  process.once('message', () => {
    // Buffers are released by the second collection.
    globalThis.gc()
    globalThis.gc()
    process.send({ peak, live: usedBytes(), rss: 1024 * process.resourceUsage().maxRSS })
  })
}
