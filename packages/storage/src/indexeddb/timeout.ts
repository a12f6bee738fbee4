/** Timeouts for IndexedDB requests, which can hang forever in Safari and in damaged browser profiles. */
import { StoreError } from '@joinery/sync/internal/store'

/** The default of the limit `answerMsMax`. */
export const ANSWER_MS_MAX = 10_000

/** Timers per timeout. Chaining several lets a resumed page receive pending results before the timeout fires. */
const TIMERS = 5

/** Calls `run` after about `ms` milliseconds, not counting page suspension. Returns a function that cancels it. */
export function afterRunning(ms: number, run: () => void): () => void {
  let timer: ReturnType<typeof setTimeout>
  const wait = (left: number) => {
    timer = setTimeout(() => (left > 1 ? wait(left - 1) : run()), ms / TIMERS)
  }
  wait(TIMERS)
  return () => clearTimeout(timer)
}

/** Returns the result of `asked`, or rejects with `refusal()` if it does not settle in time. */
export function withTimeout<T>(
  ms: number,
  asked: Promise<T>,
  refusal: () => StoreError = () => timeoutError(ms),
): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = afterRunning(ms, () => reject(refusal()))
    asked.then(resolve, reject).finally(stop)
  })
}

export function timeoutError(ms: number): StoreError {
  return new StoreError('STORE_IO', `IndexedDB timed out after ${ms / 1000} s`)
}
