/** Runs an HTTP server, from binding the address to graceful shutdown. */
import { type Connections, watchConnections } from './connections.ts'
import type { HostApp } from './host-app.ts'
import type { HttpLimits } from './limits.ts'
import { createListener, type Listener, type TlsIdentity } from './listener.ts'
import type { BoundedLog } from './log/bounded-log.ts'
import { shownFailure } from './log/failure.ts'
import { type OpenSockets, type ShutDownOptions, shutDown } from './shut-down.ts'
import { type ChosenAddress, listenOn } from './start.ts'

export interface HostOptions extends Omit<ShutDownOptions, 'sockets' | 'graceMs'> {
  readonly fetch: HostApp['app']['fetch']
  readonly address: ChosenAddress
  readonly tls: TlsIdentity | undefined
  readonly keysRequired: () => boolean
  readonly limits: HttpLimits
  readonly log: BoundedLog
  readonly random: (bytes: number) => Uint8Array
  /** Returns the current time in milliseconds. */
  readonly now: () => number
  /** Called before the server starts listening, to add handlers such as the one for WebSocket upgrades. */
  readonly prepare?: (listener: Listener, connections: Connections) => void
}

/** An HTTP API that is listening for requests. */
export interface RunningHost {
  /** The URL at which clients on this machine can reach the server. */
  readonly url: string
  /** The host name or IP address that the server listens on. */
  readonly host: string
  /** The port that the server listens on. Useful if port 0 was requested. */
  readonly port: number
  /** Rejects new requests, finishes active ones and closes. Resolves to `true` if none was aborted. Idempotent. */
  close(): Promise<boolean>
}

/** Starts listening. Throws `StartError`. */
export async function startHost(options: HostOptions): Promise<RunningHost> {
  const { address, tls, limits, logger, log, random, now } = options
  const newRequestId = (): string => Buffer.from(random(12)).toString('base64url')
  const listener = createListener({ fetch: (request, env) => options.fetch(request, env), limits, tls, newRequestId })
  const connections = watchConnections({
    limits,
    now,
    onCutOff: (count) => log.refused({ count }, 'disconnected clients that do not read their responses'),
  })
  listener.on(tls === undefined ? 'connection' : 'secureConnection', connections.watch)
  options.prepare?.(listener, connections)
  const bound = await listenOn(listener, address, tls !== undefined)
  listener.on('error', (error) => logger.error({ failure: shownFailure(error) }, 'the listener failed'))
  warn(options)
  let closing: Promise<boolean> | undefined
  return {
    ...bound,
    close() {
      const sockets = socketsOf(listener)
      closing ??= shutDown({ ...options, sockets, graceMs: limits.shutdownGraceMs }).finally(connections.close)
      return closing
    },
  }
}

function socketsOf(listener: Listener): OpenSockets {
  return {
    close: () => new Promise((resolve) => void listener.close(() => resolve())),
    answered: () => listener.answered(),
    closeIdle: () => listener.closeIdleConnections(),
    cutOff: () => listener.closeAllConnections(),
  }
}

function warn({ address, tls, keysRequired, logger }: HostOptions): void {
  if (address.loopbackOnly) return
  if (tls === undefined) logger.warn('traffic is not encrypted: use --tls-cert or a TLS-terminating proxy')
  if (!keysRequired()) logger.warn('anyone who can reach this address can read and write: there are no API keys')
}
