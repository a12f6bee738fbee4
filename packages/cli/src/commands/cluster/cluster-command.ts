/** The options of `joinery cluster`. */
import type { Command } from 'commander'
import { UsageError } from '../../failures/failure.ts'
import { peeringFlags, requireName } from '../../nodes/peering-flags.ts'
import { addRoster, rosterOverHttp } from '../../nodes/roster-commands.ts'
import { addSharding, PARTIAL_HELP } from '../../nodes/sharding-commands.ts'
import { collect, set, wholeNumber } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import type { QueryOptions } from '../../remote/host-api.ts'
import { httpFlags } from '../../serving/http-flags.ts'
import { milliseconds } from '../../serving/timeouts.ts'
import type { VmsFilter } from './ask.ts'
import type { MirrorOptions } from './inventory/mirror.ts'
import type { ClusterStartOptions } from './start.ts'

const DEFAULT_STORE = 'sqlite:joinery-cluster.sqlite'
const DEFAULT_ADDRESS = '127.0.0.1:8090'
const DEFAULT_URL = 'http://127.0.0.1:8090'

export function addCluster(program: Command, environment: Environment, done: (status: number) => void): void {
  const cluster = program
    .command('cluster')
    .description('manage virtual machine and node metadata, writable in any region')
  addStart(cluster, environment, done)
  const queries = queriesOf(cluster, environment)
  addQueries(queries, environment)
  addRoster(queries.command, (flags: QueryFlags) => rosterOverHttp(queries.query(flags), '/v1/roster'), environment)
  addInventory(queries, environment, done)
  cluster
    .command('demo')
    .description('start a cluster on this machine, disconnect a region and reconnect it')
    .option('--regions <count>', 'number of regions, with one node each', '3')
    .option('--vms <count>', 'number of virtual machines', '1000')
    .action(async (flags: { readonly regions: string; readonly vms: string }) => {
      const { demo } = await import('./demo.ts')
      const regions = wholeNumber('--regions', flags.regions)
      done(await demo({ regions, vms: wholeNumber('--vms', flags.vms) }, environment))
    })
}

function addStart(cluster: Command, environment: Environment, done: (status: number) => void): void {
  const start = cluster.command('start').description('run a cluster node until it is stopped')
  httpFlags(peeringFlags(start, DEFAULT_STORE), DEFAULT_ADDRESS)
    .option('--heartbeat <ms>', 'how often the node reports its load (default 5000)', (text) =>
      wholeNumber('--heartbeat', text),
    )
    .action(async (flags: ClusterStartOptions) => {
      const options = { ...flags, name: requireName(flags.name) }
      const { startClusterCommand } = await import('./start.ts')
      done(await startClusterCommand(options, environment))
    })
}

interface QueryFlags {
  readonly url: string
  readonly json: boolean
}

interface Queries {
  /** Adds a command that calls a running node. */
  command(name: string, description: string): Command
  query(flags: QueryFlags): QueryOptions
}

function queriesOf(cluster: Command, environment: Environment): Queries {
  const command = (name: string, description: string): Command =>
    cluster
      .command(name)
      .description(description)
      .option('--url <url>', `HTTP API of a node (env CLUSTER_URL, default ${DEFAULT_URL}; API key: env API_KEY)`)
      .option('--json', 'print JSON', false)
  const query = ({ url, json }: QueryFlags): QueryOptions => ({
    url,
    key: set(environment.variables.API_KEY),
    advice: 'Start a node with joinery cluster start, or point to a running one with --url.',
    json,
    warnings: environment.stderr,
  })
  return { command, query }
}

function addQueries({ command, query }: Queries, environment: Environment): void {
  addSharding({ command, query, path: '/v1/placement', nouns: ['machine', 'machines'], hasRegions: true }, environment)
  const ask = () => import('./ask.ts')
  command('join', 'connect the node to another one')
    .argument('<address>')
    .action(async (address: string, flags: QueryFlags) => (await ask()).joinCluster(address, query(flags)))
  command('members', 'list the other nodes and whether they are connected').action(async (flags: QueryFlags) =>
    (await ask()).printMembers(query(flags), environment),
  )
  command('vms', 'list virtual machines')
    .option('--region <region>', 'only those in this region')
    .option('--status <status>', 'only those with this status')
    .option('--node <node>', 'only those on this node')
    .option('--tag <tag>', 'only those with this tag; repeat it to require several', collect)
    .option('--prefix <text>', 'only those whose ids start with this text')
    .option('--partial', PARTIAL_HELP)
    .action(async ({ url, json, ...filter }: QueryFlags & VmsFilter) =>
      (await ask()).printVms(query({ url, json }), filter, environment),
    )
  command('vm', 'print a virtual machine, with the author of each field')
    .argument('<vm>')
    .action(async (vm: string, flags: QueryFlags) => (await ask()).printVm(vm, query(flags), environment))
  command('nodes', 'list nodes and their load').action(async (flags: QueryFlags) =>
    (await ask()).printNodes(query(flags), environment),
  )
  command('reclaim', 'take over the credits that the node held before its store was restored, copied or moved')
    .requiredOption('--gone', 'confirm that the previous store is gone; otherwise both could spend the same credits')
    .action(async (flags: QueryFlags) => (await ask()).reclaimCredits(query(flags), environment))
  command('conflicts', 'list fields that were written concurrently, and the values that won').action(
    async (flags: QueryFlags) => (await ask()).printConflicts(query(flags), environment),
  )
  command('stats', 'print cluster statistics as seen by this node').action(async (flags: QueryFlags) =>
    (await ask()).printStats(query(flags), environment),
  )
  command('watch', 'print changes as they happen').action(async (flags: QueryFlags) =>
    (await ask()).watchCluster(query(flags), environment),
  )
}

const inventory = () => import('./inventory/commands.ts')

function addInventory({ command, query }: Queries, environment: Environment, done: (status: number) => void): void {
  command('export', 'print nodes, resources, counters and machines as an inventory, in JSON Lines').action(
    async (flags: QueryFlags) => (await inventory()).exportInventory(query(flags), environment),
  )
  command('import', 'import an inventory from a file: JSON Lines, a JSON array or CSV')
    .argument('<file>', 'the file, or - for standard input')
    .option('--missing', 'write only the records that the cluster lacks', false)
    .action(async (file: string, flags: QueryFlags & { readonly missing: boolean }) =>
      (await inventory()).importInventory(file, { ...query(flags), missing: flags.missing }, environment),
    )
  command('compare', 'shadow mode: compare the inventory of another system with the cluster')
    .argument('<file>', 'the inventory of the other system, or - for standard input')
    .option('--mirror', 'apply the differences to the cluster', false)
    .option('--prune', 'with --mirror: remove records that are not in the file', false)
    .option(
      '--prune-limit <count>',
      'change nothing if more records of a kind would be removed (default: a tenth, at most 100)',
      (text) => wholeNumber('--prune-limit', text),
    )
    .option('--every <seconds>', 'keep running, and compare the file again after this pause', milliseconds('--every'))
    .option('--metrics-addr <address>', 'with --every: HOST:PORT or :PORT for /metrics (default: not served)')
    .action(async (file: string, flags: QueryFlags & CompareFlags) =>
      done(await compare(file, { ...flags, ...query(flags) }, environment)),
    )
}

interface CompareFlags extends MirrorOptions {
  /** In milliseconds. */
  readonly every?: number
  readonly metricsAddr?: string
}

async function compare(
  file: string,
  { every, ...options }: QueryOptions & CompareFlags,
  environment: Environment,
): Promise<number> {
  const { mirror, prune, pruneLimit } = options
  if (prune && !mirror) throw new UsageError('--prune requires --mirror', 'Omit it to list the extra records.')
  if (pruneLimit !== undefined && !prune) throw new UsageError('--prune-limit requires --prune', 'Add --prune.')
  if (every !== undefined) {
    const { watchDrift } = await import('./drift/watch.ts')
    return await watchDrift({ ...options, file, pauseMs: every }, environment)
  }
  if (options.metricsAddr !== undefined) throw new UsageError('--metrics-addr requires --every', 'Add --every 60.')
  const { compareInventory } = await inventory()
  return await compareInventory(file, options, environment)
}
