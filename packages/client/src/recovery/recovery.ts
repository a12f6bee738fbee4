/** Repairs what the server refuses or has lost, and lets the application settle refused edits one by one. */
import type { ClientFeature } from '../client/parts.ts'
import { discard } from './discard.ts'
import { retimer } from './retime.ts'
import { ServerRecovery } from './server-recovery.ts'
import { retryFirst, unfork } from './settle.ts'

export const recovery: ClientFeature = {
  restorer: (...parts) => new ServerRecovery(...parts),
  recovery: (parts, context) => ({
    ...retimer(parts, context.clock),
    retryFirst: (id) => retryFirst(parts, id),
    discard: (id) => discard(parts, id),
    unfork: (refusal) => unfork(parts, context, refusal),
  }),
}
