/** The Web Locks of an origin, for tabs that live in one process. */
import { setMaxListeners } from 'node:events'

interface Request {
  readonly name: string
  readonly isShared: boolean
  readonly grant: (lock: Lock | null) => void
}

export function webLocks(): LockManager {
  const held = new Set<Request>()
  let waiting: Request[] = []
  const isFree = ({ name, isShared }: Request): boolean =>
    [...held].every((other) => other.name !== name || (isShared && other.isShared))
  const grantNext = (): void => {
    for (const request of waiting) {
      if (!isFree(request)) continue
      waiting = waiting.filter((each) => each !== request)
      held.add(request)
      request.grant({ name: request.name, mode: request.isShared ? 'shared' : 'exclusive' })
    }
  }
  const request = async (name: string, options: LockOptions, run: LockGrantedCallback<unknown>): Promise<unknown> => {
    let own: Request | undefined
    // One for each tab that is waited for.
    if (options.signal !== undefined) setMaxListeners(0, options.signal)
    const lock = await new Promise<Lock | null>((grant, reject) => {
      own = { name, isShared: options.mode === 'shared', grant }
      if (options.ifAvailable === true && !isFree(own)) return grant(null)
      waiting.push(own)
      options.signal?.addEventListener('abort', () => {
        waiting = waiting.filter((each) => each !== own)
        reject(options.signal?.reason)
      })
      grantNext()
    })
    try {
      return await run(lock)
    } finally {
      if (own !== undefined) held.delete(own)
      grantNext()
    }
  }
  const query = async () => ({
    held: [...held].map(({ name, isShared }) => ({ name, mode: isShared ? 'shared' : 'exclusive' })),
  })
  return { request, query } as LockManager
}
