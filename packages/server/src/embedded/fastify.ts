/** The sync server as a Fastify plugin. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { SYNC_PATH } from '../http/sync-endpoint.ts'
import { type NodeHandler, pathOf, type UpgradeHandler } from './handlers.ts'

/** The part of a Fastify instance that the plugin uses. */
interface FastifyInstance {
  /** Prepended to the paths of routes. */
  readonly prefix: string
  readonly server: { prependListener(event: 'upgrade', listener: UpgradeHandler): unknown }
  removeAllContentTypeParsers(): void
  addContentTypeParser(
    type: string,
    parser: (request: unknown, payload: unknown, done: (error: null) => void) => void,
  ): void
  addHook(name: 'preClose', hook: () => Promise<void>): void
  route(route: {
    readonly method: readonly string[]
    readonly url: string
    readonly preHandler: (request: Received, reply: Reply, done: () => void) => void
    readonly handler: (request: Received, reply: Reply) => void
  }): void
}

interface Received {
  readonly raw: IncomingMessage
}

interface Reply {
  readonly raw: ServerResponse
  hijack(): unknown
}

/** The API's methods, plus `PATCH` so that the sync server can reject it with its own error. */
const METHODS = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE', 'OPTIONS', 'PATCH']

/** A plugin for `app.register(sync.fastify)`. The instance is typed `object` to avoid depending on Fastify. */
export type FastifyPlugin = (instance: object) => Promise<void>

export interface FastifyPluginOptions {
  readonly mountPath: string
  readonly handler: NodeHandler
  readonly upgrade: UpgradeHandler
  readonly close: () => Promise<unknown>
}

export function fastifyPlugin({ mountPath, handler, upgrade, close }: FastifyPluginOptions): FastifyPlugin {
  return async (given) => {
    const instance = given as FastifyInstance
    const { prefix, server } = instance
    if (!mountPath.startsWith(prefix)) {
      throw new Error(`the path must start with the plugin's prefix: use createSyncServer({ path: '${prefix}' })`)
    }
    // The sync server reads bodies itself. Parsers are scoped to the plugin, so other routes are unaffected.
    instance.removeAllContentTypeParsers()
    instance.addContentTypeParser('*', (_request, _payload, done) => done(null))
    const upgrades = new WeakSet<IncomingMessage>()
    // Runs before the listener of @fastify/websocket, which routes every upgrade request like an ordinary one.
    server.prependListener('upgrade', (request, socket, head) => {
      if (pathOf(request.url) === mountPath + SYNC_PATH) upgrades.add(request)
      upgrade(request, socket, head)
    })
    instance.route({
      method: METHODS,
      // When mounted at the root, claim only `/v1/` and leave other paths to the application.
      url: mountPath === '' ? '/v1/*' : `${mountPath.slice(prefix.length)}/*`,
      // Hijack upgrade requests here, or @fastify/websocket's handler wrapper would upgrade the connection again.
      preHandler({ raw }, reply, done) {
        if (upgrades.has(raw)) reply.hijack()
        done()
      },
      handler({ raw }: Received, reply: Reply) {
        reply.hijack()
        handler(raw, reply.raw)
      },
    })
    instance.addHook('preClose', async () => void (await close()))
  }
}
