/** `joinery catalog serve`: runs a catalog node and its HTTP API. */
import { catalogMetrics, catalogSharding, serveCatalog, startCatalog } from '@joinery/catalog'
import { clusterKeys } from '@joinery/node'
import { openStore, parseStoreUrl, type StoreUrl } from '@joinery/storage/url'
import type { Store } from '@joinery/sync'
import { UsageError } from '../../failures/failure.ts'
import { openOrRebuild } from '../../nodes/damaged.ts'
import { type Peering, type PeeringParts, peeringOf } from '../../nodes/peering.ts'
import { type HostOptions, type HostParts, runHost, type StartedHost } from '../../nodes/run-host.ts'
import { defined } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { consoleSite } from '../../serving/console.ts'
import type { GossipOptions } from './gossip-flags.ts'
import { type Gossip, startGossips } from './gossips.ts'
import { libp2pOf } from './libp2p.ts'
import { markOwner, nameOwner } from './owner.ts'
import { serfOf } from './serf.ts'

export interface CatalogServeOptions extends HostOptions, GossipOptions {
  /** The metadata fields to index. Default: `indexedByDefault`. */
  readonly indexed: readonly string[] | undefined
  /** Whether to listen only when queries run at full speed. */
  readonly warmUp?: boolean | undefined
}

/** Runs a catalog node until it stops. Resolves to the exit status. */
export async function serveCatalogCommand(options: CatalogServeOptions, environment: Environment): Promise<number> {
  const url = parseStoreUrl(options.store)
  const gossips = [serfOf(options), libp2pOf(options)].filter((gossip) => gossip !== undefined)
  return await runHost(options, environment, {
    title: 'catalog node',
    details: gossips.map(({ name, address }) => `  ${name.padEnd(8)} ${address}`),
    peering: (parts) => peeringIn(options, gossips, parts),
    async open(logger) {
      for (const gossip of gossips) await gossip.tryListening?.()
      const hasPeers = options.join.length > 0 || gossips.length > 0
      const rebuilding = { rebuild: options.rebuild, hasPeers, peersOption: '--peers', logger } as const
      return await openOrRebuild(url, { ...rebuilding, nowMs: environment.nowMs() }, openOwned)
    },
    start: (parts) => start(options, gossips, parts),
  })
}

async function start(
  { name, region, cluster, indexed, warmUp }: CatalogServeOptions,
  gossips: readonly Gossip[],
  parts: HostParts,
): Promise<StartedHost> {
  const catalog = await startCatalog({
    ...parts,
    node: name,
    region,
    early: true,
    ...defined({ indexed, warmUp }),
  })
  const stopGossips = await startGossips(gossips, { ...parts, cluster, node: catalog.node }).catch(
    async (error: unknown) => {
      await catalog.stop()
      throw error
    },
  )
  return {
    node: catalog.node,
    sharding: catalogSharding(catalog),
    metrics: catalogMetrics(() => catalog.status()),
    serve: (api) => serveCatalog({ ...api, catalog, site: consoleSite('catalog') }),
    async stop() {
      await stopGossips()
      await catalog.stop()
    },
  }
}

/** Without a secret or keys, the node has no peers. Deltas can still be transferred, e.g. by `catalog sync`. */
function peeringIn(options: CatalogServeOptions, gossips: readonly Gossip[], parts: PeeringParts): Peering {
  const { key, nodes, secret, join, cluster } = options
  if (key !== undefined || nodes !== undefined || secret !== undefined) return peeringOf(options, parts)
  if (join.length > 0 || gossips.length > 0) {
    const option = `--${gossips[0]?.name ?? 'peers'}`
    throw new UsageError(`${option} needs a way to authenticate nodes`, 'Add --secret, or both --key and --nodes.')
  }
  return { transports: [], digestKey: clusterKeys(cluster).digestKey, publicKey: 'none; this node has no peers' }
}

/** Opens the store and writes the PID file. If the store is locked, the error names the owning process. */
async function openOwned(url: StoreUrl): Promise<Store> {
  try {
    const store = await openStore(url)
    markOwner(url, process.pid)
    return store
  } catch (error) {
    throw nameOwner(url, error)
  }
}
