/** Handles failures of the requests for identities and key logs. */
import { ClientError } from '@joinery/http-client/common'

const CONFLICTS_MAX = 20

/** Repeats an append to a log if another device was faster. */
export async function retryConflicts(append: () => Promise<void>): Promise<void> {
  for (let conflicts = 0; ; conflicts += 1) {
    try {
      return await append()
    } catch (error) {
      const isConflict = error instanceof ClientError && error.problem?.code === 'PRECONDITION_FAILED'
      if (!isConflict || conflicts === CONFLICTS_MAX) throw error
    }
  }
}

export function isOffline(error: unknown): boolean {
  return error instanceof ClientError && error.code === 'CLIENT_OFFLINE'
}
