/**
 * The clock of comparisons: CPU time of the main thread, which other programs on the machine do not lengthen, beside
 * wall time. Linux only; elsewhere the CPU time is that of the whole process.
 */
import { existsSync, openSync, readSync } from 'node:fs'

const FILE = `/proc/self/task/${process.pid}/schedstat`
const SPACE = 32
const file = existsSync(FILE) ? openSync(FILE) : undefined
const buffer = Buffer.alloc(64)

function cpuMs() {
  // Asking for the usage also brings the kernel's account of the running thread up to date.
  const { user, system } = process.cpuUsage()
  if (file === undefined) return (user + system) / 1000
  readSync(file, buffer, 0, buffer.length, 0)
  return Number(buffer.toString('latin1', 0, buffer.indexOf(SPACE))) / 1e6
}

function stopwatch() {
  const wallFrom = performance.now()
  const cpuFrom = cpuMs()
  return () => {
    const cpu = cpuMs() - cpuFrom
    return { cpu, wall: performance.now() - wallFrom }
  }
}

/** Runs something once. Answers its result, and the milliseconds it took. */
export function timed(run) {
  const stop = stopwatch()
  const result = run()
  return { ...stop(), result }
}

/** The same for what goes on in later turns. */
export async function timedAsync(run) {
  const stop = stopwatch()
  const result = await run()
  return { ...stop(), result }
}
