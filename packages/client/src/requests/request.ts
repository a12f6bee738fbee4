/** Sends a JSON request with a client's credentials. `@joinery/client` must not import this: it loads `send` later. */
import type { WireRequest } from '@joinery/http-client/internal'
import { send } from '@joinery/http-client/internal/send'
import type { ClientContext } from '../document/context.ts'
import { withCredentials } from './with-credentials.ts'

export function request<Answer>(
  context: ClientContext,
  method: WireRequest['method'],
  path: string,
  body?: object,
): Promise<Answer> {
  const wire = { method, path, ...(body && { body: JSON.stringify(body) }) }
  return withCredentials(context, (options) => send(wire, options)) as Promise<Answer>
}
