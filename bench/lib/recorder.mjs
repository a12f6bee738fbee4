/** For measurements that run once, in a process whose heap holds nothing else. Times are CPU time. */
import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

/** Runs a script that prints its rows. */
export function rowsOf(script, size) {
  return JSON.parse(
    execFileSync(process.execPath, ['--expose-gc', fileURLToPath(script), `${size}`], { encoding: 'utf8' }),
  )
}

export function recorder(subject) {
  const rows = []
  const report = (metric, value, unit) => rows.push({ subject, metric, value, unit, runs: 1 })
  async function timed(metric, action) {
    const before = process.cpuUsage()
    const result = await action()
    const { user, system } = process.cpuUsage(before)
    report(metric, (user + system) / 1_000, 'ms')
    return result
  }
  return { rows, report, timed }
}

export function megabytes() {
  // Array buffers are counted until the collection after the one that frees them.
  globalThis.gc()
  globalThis.gc()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return (heapUsed + arrayBuffers) / 1e6
}
