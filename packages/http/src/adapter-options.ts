/** Configures Hono's adapter for Node's HTTP server, without loading it. */
import type { getRequestListener } from '@hono/node-server'
import { HttpError } from './errors.ts'
import { problemResponse } from './problem.ts'

export type FetchCallback = Parameters<typeof getRequestListener>[0]

export interface RequestListenerOptions {
  readonly newRequestId: () => string
  /** Prevents Hono from replacing the global `Request` and `Response` classes with its faster versions. */
  readonly keepGlobals?: boolean
}

export function adapterOptions({
  newRequestId,
  keepGlobals = false,
}: RequestListenerOptions): Parameters<typeof getRequestListener>[1] {
  return {
    overrideGlobalObjects: !keepGlobals,
    errorHandler: (error) => problemResponse(new HttpError('BODY_INVALID', (error as Error).message), newRequestId()),
  }
}
