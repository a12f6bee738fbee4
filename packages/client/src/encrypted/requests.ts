/** The HTTP requests for identities, key logs and roles. */
import { ClientError } from '@joinery/http-client/common'
import type { WireRequest } from '@joinery/http-client/internal'
import { send } from '@joinery/http-client/internal/send'
import type { ClientContext } from '../client/context.ts'
import { withCredentials } from '../requests/with-credentials.ts'

const CONFLICTS_MAX = 20

export function request<Answer>(
  context: ClientContext,
  method: WireRequest['method'],
  path: string,
  body?: object,
): Promise<Answer> {
  const wire = { method, path, ...(body && { body: JSON.stringify(body) }) }
  return withCredentials(context, (options) => send(wire, options)) as Promise<Answer>
}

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
