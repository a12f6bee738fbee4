/**
 * The standalone server, which serves the HTTP application on a socket. It listens beyond loopback only if
 * clients need credentials, and rejects cross-origin requests.
 */
import { boundedLog, checkOrigin, chooseAddress, type ServeApiOptions, startHost } from '@joinery/http'
import type { Access } from './access/access.ts'
import { accessByKey } from './access/by-key.ts'
import { accessByToken } from './access/by-token.ts'
import { loadTokens } from './access/load-tokens.ts'
import type { TokenOptions } from './access/token-options.ts'
import type { ServerConsole } from './console/endpoint.ts'
import { readPages } from './console/site.ts'
import type { DocumentService } from './document-service.ts'
import type { KeyRing } from './keys.ts'
import { defaultServerLimits, type ServerLimits } from './limits.ts'
import type { ServerMetrics } from './metrics/metrics.ts'
import { createSyncApp } from './sync-app.ts'

/** Options of a sync server that listens on its own port. */
export interface ServerOptions extends Omit<ServeApiOptions, 'keys' | 'limits' | 'metrics' | 'scheduler'> {
  /** Reads and writes the documents. */
  readonly service: DocumentService
  /** The API keys that clients authenticate with. */
  readonly keys: KeyRing
  /** Accepts user tokens in addition to API keys. With neither configured, clients need no credentials. */
  readonly tokens?: TokenOptions | undefined
  /** Overrides individual limits of the HTTP server. */
  readonly limits?: Partial<ServerLimits>
  /** The service's metrics registry. If omitted, `/metrics` is not served. */
  readonly metrics?: ServerMetrics
  /** If set, the console is served at `/console`. */
  readonly console?: ServerConsole | undefined
}

/** A sync server that is listening for connections. */
export interface JoineryServer {
  /** The URL at which the server is reachable from this machine. */
  readonly url: string
  /** The host name or IP address that the server listens on. */
  readonly host: string
  /** The port that the server listens on. Useful if port 0 was requested. */
  readonly port: number
  /** Whether the server is reachable only from this machine. */
  readonly loopbackOnly: boolean
  /** Returns whether clients currently need an API key. */
  keysRequired(): boolean
  /**
   * Re-evaluates the policy for all subscriptions and event streams, and ends denied ones with `permission_denied`.
   * Call it after revoking permissions, or clients keep reading. Writes are always checked against the policy.
   */
  review(): Promise<void>
  /**
   * Rejects new requests, finishes pending ones and closes the server. Resolves to `true` if nothing had to be aborted
   * after the grace period. Acknowledged writes are durable either way. Idempotent.
   */
  close(): Promise<boolean>
}

async function accessOf({ keys, tokens, logger, service }: ServerOptions): Promise<Access & { close?(): void }> {
  const byKey = accessByKey(keys)
  if (tokens === undefined) return byKey
  const { live, signOuts } = service
  const loaded = await loadTokens(tokens, { logger, nowMs: () => live.scheduler.nowMs() })
  return { ...accessByToken(byKey, loaded, { ...tokens, signOuts }), close: () => loaded.close() }
}

/** Creates a server and starts listening. Throws `StartError`, or `ServerStartError` if `tokens` is invalid. */
export async function createServer(options: ServerOptions): Promise<JoineryServer> {
  const { service, logger, now, tls, insecure = false, metrics } = options
  const limits = { ...defaultServerLimits, ...options.limits }
  const access = await accessOf(options)
  const keysRequired = (): boolean => !access.isOpen()
  const address = chooseAddress({ address: options.address, keysRequired: keysRequired(), insecure })
  const { loopbackOnly } = address
  const allowOrigins = (options.allowOrigins ?? []).map(checkOrigin)
  const log = boundedLog({ logger, now, limits, onLeftOut: () => metrics?.logLineLeftOut() })
  const app = createSyncApp({
    ...options,
    access,
    limits,
    log,
    allowOrigins,
    loopbackOnly,
    tls: tls !== undefined,
    site: readPages(options, limits.siteBytesMax),
  })
  const host = await startHost({
    ...options,
    fetch: app.fetch,
    load: app.load,
    address,
    tls,
    keysRequired,
    limits,
    log,
    prepare(listener, connections) {
      // Node reads this property for each new connection.
      Object.defineProperty(listener, 'maxConnections', { get: app.socketsMax })
      listener.on('upgrade', app.sockets.upgrade)
      listener.on(tls === undefined ? 'connection' : 'secureConnection', (socket) => metrics?.connected?.(socket))
      app.watch(connections)
    },
    farewell: () => app.farewell(),
    drain: () => service.drain(),
    terminate: () => app.terminate(),
  }).catch(async (error: unknown) => {
    await app.close(true)
    throw error
  })
  const stopRecording = options.console?.load.start(service)
  let closing: Promise<boolean> | undefined
  const close = async (): Promise<boolean> => {
    const clean = await host.close()
    access.close?.()
    await app.close(clean)
    stopRecording?.()
    return clean
  }
  return {
    ...host,
    loopbackOnly,
    keysRequired,
    review: () => app.review(),
    close() {
      closing ??= close()
      return closing
    },
  }
}
