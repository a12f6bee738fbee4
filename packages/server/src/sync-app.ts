/** The HTTP application and its sessions, without a listener. Shared by `createServer` and `createSyncServer`. */
import { getHeapStatistics } from 'node:v8'
import { type Connections, within } from '@joinery/http'
import type { WebSocketUpgrades } from '@joinery/transport/websocket-server'
import type { Logger } from 'pino'
import { accessByKey } from './access/by-key.ts'
import { type AppOptions, createApp } from './app.ts'
import { webhookFigures } from './features/webhooks/metrics.ts'
import type { App } from './http/app.ts'
import { syncEndpoint } from './http/sync-endpoint.ts'
import { refreshKeys } from './keys-refresh.ts'

export interface SyncApp extends Pick<App, 'fetch' | 'load'> {
  /** Starts a session on a connection. The name identifies it in the log. */
  readonly accept: App['sessions']['accept']
  readonly sockets: WebSocketUpgrades
  /** How many sockets may be open at present: `connectionsMax`, and those of further tabs. */
  socketsMax(): number
  /** Adds long-polling sessions to the monitored connections, and registers the metrics gauges. */
  watch(connections: Connections): void
  /** Re-evaluates the policy for every subscription, and ends those that are no longer allowed. */
  review(): Promise<void>
  /** Stores and acknowledges what clients have sent, then asks them to reconnect. */
  farewell(): Promise<void>
  /** Drops every session. */
  terminate(): void
  /** Shuts the application down. `clean` says whether all work in progress has finished. */
  close(clean: boolean): Promise<void>
}

export interface SyncAppOptions extends AppOptions {
  readonly logger: Logger
  /** Shown in `/openapi.json`. */
  readonly version: string
}

export function createSyncApp({ version, logger, ...given }: SyncAppOptions): SyncApp {
  const options = { ...given, access: given.access ?? accessByKey(given.keys) }
  const { service, keys, limits, metrics } = options
  const app = createApp(options, { version })
  const sockets = syncEndpoint({ ...options, load: app.load, sessions: app.sessions })
  const stopRefresh = refreshKeys({ keys, everyMs: limits.keysRefreshMs, logger })
  return {
    fetch: app.fetch,
    load: app.load,
    accept: app.sessions.accept,
    sockets,
    socketsMax: () => app.sessions.devices.withTabs(limits.connectionsMax),
    watch(connections) {
      connections.include(() => app.links.all)
      const { live } = service
      metrics?.watch({
        sockets: () => sockets.size + app.links.size,
        subscriptions: () => app.sessions.devices.subscriptions,
        streams: () => app.load.streams,
        requests: () => app.load.active,
        unreadBytes: () => connections.unreadBytes,
        followed: () => live.size,
        resident: () => service.resident.documents,
        residentBytes: () => service.resident.bytes,
        transferBytes: () => live.transferBytes,
        presenceBytes: () => live.presenceBytes,
        changesWaiting: () => live.waiting,
        pendingBytes: () => app.sessions.budgets.pending.used,
        tasksWaiting: () => service.backlog.tasks,
        compactionsWaiting: () => service.backlog.compactions,
        heapLimit: () => getHeapStatistics().heap_size_limit,
        ...webhookFigures(service),
      })
    },
    async review() {
      await Promise.all([app.sessions.review(), app.streams.review(service)])
    },
    async farewell() {
      await service.drainLive()
      app.sessions.drain()
    },
    terminate() {
      sockets.terminate()
      app.links.terminate()
    },
    async close(clean) {
      stopRefresh()
      app.grants.close()
      // Wait for commits in progress, so that the store is not closed while they are running.
      if (!clean) await within(limits.shutdownGraceMs, () => service.drain())
    },
  }
}
