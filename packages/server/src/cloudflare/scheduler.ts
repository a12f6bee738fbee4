import type { Scheduler } from '@joinery/sync'
import { nodeScheduler } from '@joinery/transport/scheduler'

/** A scheduler whose timers end with it. A single pending timer would prevent hibernation. */
export function closableScheduler(): Scheduler & { close(): void } {
  const scheduler = nodeScheduler(Date.now)
  const pending = new Set<() => void>()
  let isClosed = false
  return {
    ...scheduler,
    after(ms, task) {
      if (isClosed) return () => {}
      const cancel = scheduler.after(ms, () => {
        pending.delete(cancel)
        task()
      })
      pending.add(cancel)
      return () => {
        if (pending.delete(cancel)) cancel()
      }
    },
    close() {
      isClosed = true
      for (const cancel of pending) cancel()
      pending.clear()
    },
  }
}
