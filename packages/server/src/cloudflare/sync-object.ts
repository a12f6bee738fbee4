/** The Durable Object: passes Cloudflare's events to the tenant's server. */
import { shownFailure } from '@joinery/http'
import { Lifecycle } from './lifecycle.ts'
import { consoleLogger } from './logger.ts'
import { checkOptions, type SyncObjectOptions } from './options.ts'
import type { ObjectState } from './platform.ts'
import { isUse } from './requests.ts'
import { failureResponse, observeBody } from './responses.ts'
import { serve } from './serve.ts'
import type { ObjectSocket } from './sockets/platform.ts'

/** The handlers that Cloudflare calls on a tenant's object. The server owns the object's alarm and sockets. */
export interface SyncObject {
  /** Handles a request that `routeSync` has forwarded. */
  fetch(request: Request): Promise<Response>
  /** Retries webhooks, cleans up, and stops an idle server. */
  alarm(): Promise<void>
  /** Handles a frame from a client. */
  webSocketMessage(socket: ObjectSocket, data: string | ArrayBuffer): Promise<void>
  /** Ends the session of a client that has disconnected. */
  webSocketClose(socket: ObjectSocket): Promise<void>
  /** Ends the session of a connection that has failed. */
  webSocketError(socket: ObjectSocket): Promise<void>
}

/** A Durable Object class, which the Worker extends and exports. */
export type SyncObjectClass<Env, Base = object> = new (state: ObjectState, env: Env) => Base & SyncObject

/**
 * Creates the class of the tenants' objects. `configure` runs each time an object is loaded into memory.
 *
 * @param base the class to extend. Pass `DurableObject` from `cloudflare:workers` if a subclass needs RPC or `ctx`.
 */
export function syncObject<Env, Base extends object = object>(
  configure: (env: Env, tenant: string) => SyncObjectOptions,
  base?: abstract new (state: never, env: NoInfer<Env>) => Base,
): SyncObjectClass<Env, Base> {
  if (typeof configure !== 'function') throw new TypeError('syncObject requires a function that returns the options')
  const logger = consoleLogger('warn')
  const Parent = (base ?? class {}) as new (state: ObjectState, env: Env) => object
  class TenantObject extends Parent implements SyncObject {
    readonly #life: Lifecycle

    constructor(state: ObjectState, env: Env) {
      super(state, env)
      const tenant = state.id.name
      try {
        if (tenant === undefined) throw new TypeError('the object has no name: address it with routeSync')
        this.#life = new Lifecycle(state, tenant, checkOptions(configure(env, tenant)))
      } catch (error) {
        logger.error({ tenant }, `the object is not configured correctly: ${(error as Error).message}`)
        throw error
      }
    }

    async fetch(request: Request): Promise<Response> {
      const life = this.#life
      const end = life.beginRequest()
      const response = await serve(request, life).catch((error: unknown) => failureResponse(error, life.logger))
      return observeBody(response, () => end(isUse(request, response)))
    }

    alarm(): Promise<void> {
      return this.#life.alarm()
    }

    webSocketMessage(socket: ObjectSocket, data: string | ArrayBuffer): Promise<void> {
      if (this.#life.sockets.ignores(socket, data)) return Promise.resolve()
      return this.#onSocket((sockets) => sockets.message(socket, data))
    }

    webSocketClose(socket: ObjectSocket): Promise<void> {
      return this.#onSocket((sockets) => sockets.closed(socket))
    }

    webSocketError(socket: ObjectSocket): Promise<void> {
      return this.webSocketClose(socket)
    }

    /** If the server cannot start, clients are disconnected, so that they do not appear to be in sync. */
    async #onSocket(handle: (sockets: Lifecycle['sockets']) => void): Promise<void> {
      const life = this.#life
      try {
        await life.withSockets(handle)
      } catch (error) {
        if (!life.deletion.isClosed) life.logger.error({ failure: shownFailure(error) }, 'could not serve a connection')
        life.disconnectClients()
      }
    }
  }
  return TenantObject as SyncObjectClass<Env> as SyncObjectClass<Env, Base>
}
