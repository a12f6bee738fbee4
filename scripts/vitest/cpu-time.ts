import { readFileSync } from 'node:fs'
import { afterAll, TestRunner } from 'vitest'

declare module 'vitest' {
  interface TaskMeta {
    cpuSeconds?: number
  }
}

const TICKS_PER_SECOND = 100

/** The CPU time of this process and, on Linux, of its children that have ended. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  const own = (user + system) / 1e6
  if (process.platform !== 'linux') return own
  const stat = readFileSync('/proc/self/stat', 'utf8')
  // See proc_pid_stat(5). The name of the program, in parentheses, can contain spaces.
  const [cutime, cstime] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14)
  return own + (Number(cutime) + Number(cstime)) / TICKS_PER_SECOND
}

/** Records the CPU time of the current test file, including its imports and hooks. */
export function recordCpuTime(): void {
  const before = cpuSeconds()
  const { file } = TestRunner.getCurrentSuite()
  afterAll(() => {
    file.meta.cpuSeconds = cpuSeconds() - before
  })
}
