/** Simulated time over real sockets: timers fire only when a test advances the clock. */
import { setImmediate } from 'node:timers/promises'
import { onTestFinished, vi } from 'vitest'

export function simulateTime(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'], now: 1.8e12 })
  onTestFinished(() => void vi.useRealTimers())
}

/** Runs turns of the event loop, each of which takes 5 ms. */
export async function turns(count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    vi.advanceTimersByTime(5)
    await setImmediate()
  }
}

export async function runUntil(holds: () => boolean | Promise<boolean>, describe = () => `${holds}`): Promise<void> {
  const endMs = Date.now() + 120_000
  while (!(await holds())) {
    if (Date.now() > endMs) throw new Error(`timed out: ${describe()}`)
    await turns(4)
  }
}

/** Lets time pass until the promise settles. */
export async function finish<T>(promise: Promise<T>): Promise<T> {
  let isSettled = false
  void Promise.allSettled([promise]).then(() => {
    isSettled = true
  })
  await runUntil(() => isSettled)
  return promise
}
