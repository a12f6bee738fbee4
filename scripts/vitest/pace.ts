import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises'

/**
 * Lets time pass as an input of a test: the rate of a workload, the latency of a fake, the length of an outage or the
 * moment of a fault. A correct product must pass however little it gets done meanwhile. To wait for it, use `until`.
 */
export function pace(ms: number): Promise<void> {
  return delay(ms)
}

const TURNS = 50

/** Runs the work that is queued in this process and needs neither I/O nor a timer, to show that a call still waits. */
export async function drainEventLoop(): Promise<void> {
  for (let turn = 0; turn < TURNS; turn += 1) await nextTurn()
}
