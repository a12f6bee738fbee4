import { setTimeout as delay } from 'node:timers/promises'
import { cpuMicros } from '../server/load/procfs.mjs'

const WINDOW_MS = 3_000
const BUSY_SHARE = 0.02
const WAIT_MS_MAX = 900_000

/** Waits until processes have finished their work in the background, such as writing and combining indexes. */
export async function idle(pids) {
  const cpuMs = () => pids.reduce((sum, pid) => sum + cpuMicros(pid) / 1000, 0)
  for (const endMs = Date.now() + WAIT_MS_MAX; Date.now() < endMs;) {
    const before = cpuMs()
    await delay(WINDOW_MS)
    if (cpuMs() - before < BUSY_SHARE * WINDOW_MS * pids.length) return
  }
  throw new Error('gave up waiting until the processes are idle')
}
