/** Bounds background tasks that would otherwise wait for the server indefinitely. */
import { ClientError, type Host } from '@joinery/http-client/common'

/** Aborts when its parent does, or after `timeoutMs` without progress. Call `abort` to release it. */
export class Watchdog {
  readonly #controller = new AbortController()
  readonly signal: AbortSignal = this.#controller.signal
  readonly #start: () => () => void
  #cancel: () => void

  constructor(host: Host, timeoutMs: number, parent: AbortSignal) {
    parent.throwIfAborted()
    const expire = (): void => this.abort(new ClientError('CLIENT_OFFLINE', `no progress for ${timeoutMs} ms`))
    this.#start = () => host.setTimer(timeoutMs, expire)
    this.#cancel = this.#start()
    const follow = (): void => this.abort(parent.reason)
    parent.addEventListener('abort', follow)
    this.signal.addEventListener('abort', () => parent.removeEventListener('abort', follow))
  }

  progress(): void {
    this.#cancel()
    if (!this.signal.aborted) this.#cancel = this.#start()
  }

  abort(reason?: unknown): void {
    this.#cancel()
    this.#controller.abort(reason)
  }
}

/** Waits for `task`, but rejects as soon as `signal` is aborted. */
export function abortable<T>(task: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason)
    if (signal.aborted) abort()
    signal.addEventListener('abort', abort)
    void task.then(resolve, reject).then(() => signal.removeEventListener('abort', abort))
  })
}
