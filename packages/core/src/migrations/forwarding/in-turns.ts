/** Runs a replay without blocking the event loop. */
import type { Work } from './replay.ts'

/** How long a replay runs before it pauses. */
const TURN_MS = 10

export async function inTurns<T>(work: Work<T>, nowMs: () => number, pause: () => Promise<void>): Promise<T> {
  for (let sinceMs = nowMs(); ;) {
    const step = work.next()
    if (step.done) return step.value
    if (nowMs() - sinceMs < TURN_MS) continue
    await pause()
    sinceMs = nowMs()
  }
}
