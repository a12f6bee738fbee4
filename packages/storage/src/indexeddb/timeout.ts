/** A browser may never answer: Safari has done so, and so do profiles that are damaged. */
import { StoreError } from '@joinery/sync/internal/store'

/** Several short timers, so that a page that was suspended gets its answers before the last one runs. */
const TIMERS = 5

/** Runs something after so much time in which the page was not suspended. The returned function cancels it. */
export function afterRunning(ms: number, run: () => void): () => void {
  let timer: ReturnType<typeof setTimeout>
  const wait = (left: number) => {
    timer = setTimeout(() => (left > 1 ? wait(left - 1) : run()), ms / TIMERS)
  }
  wait(TIMERS)
  return () => clearTimeout(timer)
}

/** The answer, or a refusal when it does not come in time. */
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
  return new StoreError('STORE_IO', `IndexedDB has not answered for ${ms / 1000} s`)
}
