import { Lane } from './lane.ts'
import { type Process, scheduler } from './scheduler.ts'

interface Request extends Lock {
  readonly process: Process
  readonly grant: (lock: Lock | null) => void
}

const conflict = (a: Lock, b: Lock) => a.name === b.name && (a.mode === 'exclusive' || b.mode === 'exclusive')

/** The Web Locks of an origin. A page's locks end with its process. */
export class WebLocks {
  readonly #held = new Set<Request>()
  readonly #waiting = new Set<Request>()
  readonly #grants = new Lane(1)

  async request(name: string, options: LockOptions, run: LockGrantedCallback<unknown>): Promise<unknown> {
    const { mode = 'exclusive', signal, ifAvailable, steal } = options
    if (steal) throw new Error('stealing a lock is not simulated')
    signal?.throwIfAborted()
    const process = scheduler.current
    let release = () => {}
    const granted = new Promise<Lock | null>((grant, reject) => {
      const request = { name, mode, process, grant }
      if (ifAvailable && !this.#isGrantable(request)) return this.#grants.push(() => grant(null), process)
      release = () => this.#release(request)
      signal?.addEventListener('abort', () => reject(signal.reason))
      this.#waiting.add(request)
      this.#grantNext()
    })
    process.resources.add(release)
    try {
      return await run(await granted)
    } finally {
      process.resources.delete(release)
      release()
    }
  }

  async query(): Promise<LockManagerSnapshot> {
    return { held: [...this.#held] }
  }

  #release(request: Request): void {
    this.#waiting.delete(request)
    this.#held.delete(request)
    this.#grantNext()
  }

  #isGrantable(request: Request): boolean {
    const first = [...this.#waiting].find(({ name }) => name === request.name) ?? request
    return first === request && ![...this.#held].some((other) => conflict(request, other))
  }

  #grantNext(): void {
    for (const request of this.#waiting) {
      if (!this.#isGrantable(request)) continue
      this.#waiting.delete(request)
      this.#held.add(request)
      this.#grants.push(() => request.grant(request), request.process)
    }
  }
}
