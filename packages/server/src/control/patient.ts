import type { Store } from '@joinery/sync'
import { yieldToEventLoop } from '../documents/yield-to-event-loop.ts'

/**
 * Wraps a store so that calls yield to the event loop every `turnMsMax` ms. An embedded store resolves immediately, so
 * a long series of reads, such as a backup, would otherwise block all requests and sockets.
 */
export function patient(store: Store, now: () => number, turnMsMax: number): Store {
  let begunMs = now()
  const turn = async (): Promise<void> => {
    if (now() - begunMs < turnMsMax) return
    await yieldToEventLoop()
    begunMs = now()
  }
  return new Proxy(store, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name, target)
      if (typeof member !== 'function') return member
      return async (...parameters: unknown[]) => {
        await turn()
        return Reflect.apply(member, target, parameters) as unknown
      }
    },
  })
}
