/**
 * The server host: the HTTP application on a socket. By default it listens on loopback until there are keys, and pages of other sites have no access.
 */
import { boundedLog, checkOrigin, chooseAddress, type ServeApiOptions, startHost } from '@joinery/http'
import type { Access } from './access/access.ts'
import { accessByKey } from './access/by-key.ts'
import { accessByToken, loadTokens } from './access/by-token.ts'
import type { TokenOptions } from './access/token-options.ts'
import type { ServerConsole } from './console/console.ts'
import { readPages } from './console/site.ts'
import type { DocumentService } from './document-service.ts'
import type { KeyRing } from './keys.ts'
import { defaultServerLimits, type ServerLimits } from './limits.ts'
import type { ServerMetrics } from './metrics/metrics.ts'
import { createSyncApp } from './sync-app.ts'

export interface ServerOptions extends Omit<ServeApiOptions, 'keys' | 'limits' | 'metrics' | 'scheduler'> {
  readonly service: DocumentService
  readonly keys: KeyRing
  /** Accepts tokens of people beside the keys. Without them and without keys, clients need neither. */
  readonly tokens?: TokenOptions | undefined
  readonly limits?: Partial<ServerLimits>
  /** The observer of the service. Without it there is no `/metrics`. */
  readonly metrics?: ServerMetrics
  /** Serves the console at `/console`. Without it there is none. */
  readonly console?: ServerConsole | undefined
}

export interface JoineryServer {
  /** Where it can be reached from this machine. */
  readonly url: string
  readonly host: string
  readonly port: number
  /** Only this machine can reach it. */
  readonly loopbackOnly: boolean
  keysRequired(): boolean
  /**
   * Asks the policy again about all subscriptions and event streams, and ends those that it no longer allows, with `permission_denied`. Call it when
   * permissions were withdrawn: until then, clients continue to read. The policy is asked about every change in any case.
   */
  review(): Promise<void>
  /**
   * Refuses new requests, finishes those in progress, and closes. Resolves to `true` if nothing had to be cut off after the grace period. Everything
   * that was answered is durable in either case. Idempotent.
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

/** Starts listening. Throws `StartError`, and `ServerStartError` for `tokens`. */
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
      listener.on('upgrade', app.sockets.upgrade)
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
