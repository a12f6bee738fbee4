/** Repairs what the server refuses or has lost, and lets the application settle refused edits one by one. */
import type { ClientFeature } from '../client/parts.ts'
import { retimer } from './retime.ts'
import { ServerRecovery } from './server-recovery.ts'
import { settleTools } from './settle-tools.ts'

/** @param load is first called when the server refuses something, so that the code is available offline later. */
export function recoveryWith(load: () => Promise<typeof import('./settle.ts')>): ClientFeature {
  return {
    restorer: (copy, session) => new ServerRecovery(copy, session),
    recovery: (parts, context) => {
      const refused = { ...parts, tools: settleTools }
      return {
        ...retimer(parts, context.clock),
        retryFirst: async (id) => (await load()).retryFirst(refused, id),
        discard: async (id) => (await load()).discard(refused, id),
        unfork: async (refusal) => (await load()).unfork(refused, context, refusal),
        onRefusal: () =>
          void load().catch(() => {
            // Ignore errors in this prefetch: `retryFirst` and `discard` load again and report failures.
          }),
      }
    },
  }
}
