/** The HTTP server of a cluster node: API, metrics and the console. */
import {
  addShardingRoutes,
  type RunningHost,
  type ServeApiOptions,
  serveApi,
  shardingErrors,
  tokenHeaders,
  tokenWrapper,
} from '@joinery/http'
import { tokenLimits, withRemarks } from '@joinery/node'
import { nodeReceipts } from '@joinery/node/internal'
import { type Cluster, clusterRoster, runningOf } from '../cluster.ts'
import { clusterErrors } from '../errors.ts'
import { clusterSharding } from '../gathering/gather-cluster.ts'
import { clusterHttpLimits } from '../limits.ts'
import { clusterTokens } from '../tokens.ts'
import { addInventoryRoutes } from './inventory-routes.ts'
import { addNodeRoutes } from './node-routes.ts'
import { asClusterRefusal } from './refusals.ts'
import { addResourceRoutes } from './resource-routes.ts'
import { scopeOf } from './token-scope.ts'
import { addVmRoutes } from './vm-routes.ts'

/** Options for serving a cluster node's HTTP API. */
export interface ServeClusterOptions extends ServeApiOptions {
  /** The started cluster member to serve. */
  readonly cluster: Cluster
}

/** Starts the HTTP server for a running cluster node. Throws `StartError`. */
export async function serveCluster(options: ServeClusterOptions): Promise<RunningHost> {
  const { cluster, scheduler } = options
  const { idBytesMax: bytesMax } = cluster.limits
  const parameter = (what: string) => ({
    name: `the name of the ${what}`,
    bytesMax,
    about: `Name of a ${what}, percent-encoded; 1 to ${bytesMax} bytes, no control characters.`,
  })
  return await serveApi(options, {
    info: {
      title: 'Joinery cluster',
      description: 'Metadata of virtual machines and nodes that can be written in every region.',
    },
    limits: clusterHttpLimits,
    ...tokenHeaders,
    gated: ['/v1/*'],
    table: { ...clusterErrors, ...shardingErrors },
    parameters: {
      vm: parameter('virtual machine'),
      node: parameter('node'),
      counter: parameter('counter'),
      resource: parameter('resource'),
    },
    routeOf,
    asRefusal: asClusterRefusal,
    storeLost: () => cluster.storeLost,
    receipts: () => nodeReceipts(runningOf(cluster).node),
    roster: {
      path: '/v1/roster',
      get: () => clusterRoster(cluster),
      statusPaths: ['/v1/stats', '/v1/placement'],
      withRemarks,
    },
    addRoutes(to) {
      const wrapper = tokenWrapper({
        tokens: () => clusterTokens(cluster),
        scopeOf,
        limits: tokenLimits,
        load: to.load,
      })
      const endpoints = { ...to, wrapper, cluster, scheduler }
      addVmRoutes(endpoints)
      addInventoryRoutes(endpoints)
      addNodeRoutes(endpoints)
      addResourceRoutes(endpoints)
      addShardingRoutes(to, '/v1/placement', () => clusterSharding(cluster), { hasRegions: true })
    },
  })
}

const kinds =
  /^(vms|nodes|counters|credits|reclaim|resources|conflicts|stats|watch|join|drill|inventory|roster|placement)$/

/** Replaces names in a path with placeholders, so that metrics and logs do not get one label per virtual machine. */
function routeOf(path: string): string {
  const [, version, kind = '', name, more] = path.split('/')
  if (version !== 'v1') return 'other'
  if (!kinds.test(kind)) return 'unknown'
  return `/v1/${kind}${name === undefined ? '' : '/{name}'}${more === undefined ? '' : '/{more}'}`
}
