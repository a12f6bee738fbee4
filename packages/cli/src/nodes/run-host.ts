/** Runs a host (a cluster or catalog node with an HTTP API) until it is stopped. */
import { type RunningHost, type ServeApiOptions, tryAddress } from '@joinery/http'
import {
  type JoineryNode,
  type NodeObserver,
  type NodeStatus,
  nodeLog,
  nodeMetrics,
  observers,
  placementMetrics,
  rosterMetrics,
  rosterOf,
  type Sharding,
} from '@joinery/node'
import { openKeyRing } from '@joinery/server'
import { warnOfMissingWrites } from '@joinery/storage/internal'
import { formatStoreUrl, parseStoreUrl } from '@joinery/storage/url'
import type { Scheduler, Store } from '@joinery/sync'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { tryListening } from '@joinery/transport/tcp'
import type { Logger } from 'pino'
import { defined } from '../options/options.ts'
import type { Environment } from '../process/environment.ts'
import type { HttpOptions } from '../serving/http-flags.ts'
import { createLog } from '../serving/log.ts'
import { withLog } from '../serving/log-metrics.ts'
import { stopRequest, storeLoss } from '../serving/stop-request.ts'
import { readTls } from '../serving/tls.ts'
import { awaitPeers } from './await-peers.ts'
import { serveBackups } from './backup-socket.ts'
import { replicateKeys } from './host-keys.ts'
import type { Peering, PeeringParts } from './peering.ts'
import type { NodeOptions } from './peering-flags.ts'
import { type Tuning, tuningOf } from './tuning.ts'

export interface HostOptions extends NodeOptions, HttpOptions {}

/** The dependencies needed to start a host. */
export interface HostParts extends Peering, Tuning {
  readonly store: Store
  readonly wallMs: () => number
  readonly scheduler: Scheduler
  readonly randomBytes: (count: number) => Uint8Array
  readonly observer: NodeObserver
  readonly logger: Logger
}

export interface StartedHost {
  readonly node: JoineryNode
  readonly sharding: Sharding
  /** Metrics specific to the cluster or catalog, served along with the replication metrics. */
  readonly metrics: { text(): Promise<string> }
  serve(options: ServeApiOptions): Promise<RunningHost>
  stop(): Promise<void>
}

export interface HostKind {
  /** The host's label in the startup banner, such as "catalog node". */
  readonly title: string
  /** Additional lines for the startup banner. */
  readonly details?: readonly string[]
  readonly peering: (parts: PeeringParts) => Peering
  readonly open: (logger: Logger) => Promise<Store>
  readonly start: (parts: HostParts) => Promise<StartedHost>
}

/** Runs a host until it stops. Resolves to the exit status. */
export async function runHost(options: HostOptions, environment: Environment, kind: HostKind): Promise<number> {
  const { nowMs: wallMs, random: randomBytes, stderr, version } = environment
  const logger = createLog({ level: options.logLevel, output: stderr })
  const scheduler = nodeScheduler(() => performance.now())
  const peering = kind.peering({ environment, logger, scheduler })
  const tls = await readTls(options)
  // Install the graceful shutdown handler before any write can be acknowledged.
  const stop = stopRequest(environment, logger)
  await tryAddress(options.addr)
  // A node without peers does not listen.
  if (peering.transports.length > 0) await Promise.all(options.listen.map(tryListening))
  const store = await kind.open(logger)
  const ring = await openKeyRing({ store, random: randomBytes, now: wallMs })
  const backups = await serveBackups(parseStoreUrl(options.store), { store, keys: ring, logger }, environment)
  try {
    const node = withLog(nodeMetrics(), stderr)
    const observer = observers([node, nodeLog({ logger, scheduler })])
    let code: number
    const tuning = tuningOf(options, logger)
    const started = await kind.start({ ...peering, ...tuning, store, wallMs, scheduler, randomBytes, observer, logger })
    try {
      for (const address of options.join) started.node.join(address)
      using keys = replicateKeys(started.node, ring, logger)
      await awaitPeers(rosterOf(started.node), keys)
      node.watch(() => started.node.status())
      const metrics = [node, rosterMetrics(rosterOf(started.node)), placementMetrics(started.sharding), started.metrics]
      const host = await started.serve({
        address: options.addr,
        keys,
        logger,
        metrics: { text: async () => (await Promise.all(metrics.map((each) => each.text()))).join('') },
        random: randomBytes,
        now: () => scheduler.nowMs(),
        scheduler,
        version,
        tls,
        allowOrigins: options.allowOrigin,
        insecure: options.insecure,
        limits: defined({ keepAliveTimeoutMs: options.keepAlive }),
      })
      announce(host.url, options, { ...kind, ...peering, ...started.node.status() }, environment)
      warnOfMissingWrites(store, logger)
      code = await Promise.race([stop, storeLoss(store, logger)])
      await host.close()
    } finally {
      await started.stop()
    }
    logger.info('stopped')
    return code
  } finally {
    await backups?.close()
    await store.close()
  }
}

/** Prints the startup banner. Scripts wait for these lines and parse the addresses from them. */
function announce(
  url: string,
  { name, cluster, region, store }: HostOptions,
  { title, details = [], publicKey, address }: Pick<HostKind, 'title' | 'details'> & Peering & NodeStatus,
  { stdout, version }: Environment,
): void {
  const lines = [
    `Joinery ${version}: ${title} ${name} answers at ${url}`,
    `  nodes    ${address === '' ? 'no address for other nodes' : address}, cluster ${cluster}, region ${region}`,
    `  key      ${publicKey}`,
    ...details,
    `  store    ${formatStoreUrl(parseStoreUrl(store))}`,
    `  API      ${url}/openapi.json`,
    '',
  ]
  stdout.write(lines.join('\n'))
}
