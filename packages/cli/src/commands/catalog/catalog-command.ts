/** The options of `joinery catalog`. */
import type { Command } from 'commander'
import { UsageError } from '../../failures/failure.ts'
import { linkFlags, requireName } from '../../nodes/peering-flags.ts'
import { addRoster, rosterOverHttp } from '../../nodes/roster-commands.ts'
import { addSharding, PARTIAL_HELP } from '../../nodes/sharding-commands.ts'
import { collect, collectAll, STDOUT } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import type { QueryOptions } from '../../remote/host-api.ts'
import { httpFlags } from '../../serving/http-flags.ts'
import type { Query } from './ask.ts'
import type { ExportOptions } from './export.ts'
import { gossipFlags } from './gossip-flags.ts'
import type { CatalogServeOptions } from './serve.ts'

const DEFAULT_ADDRESS = '127.0.0.1:8080'
const DEFAULT_DATA = 'joinery-catalog'
const DEFAULT_PEER = 'http://127.0.0.1:8080'

const QUERY_HELP = `
Queries:
  web night*                      these words or prefixes, in the id or any value
  "nightly run"                   this phrase
  status:failed, status!=failed   a field with or without this value
  size>10, size:10..20            a number in this range
  created_at>2026-01-02           a date, in ISO 8601
  owner:*                         a field with any value
  (a OR b) AND NOT c              a combination; AND is the default`

export function addCatalog(program: Command, environment: Environment, done: (status: number) => void): void {
  const catalog = program.command('catalog').description('manage a snapshot and image catalog, writable on any node')
  addServe(catalog, environment, done)
  addQueries(requestsOf(catalog, environment), environment, done)
  catalog
    .command('example')
    .description('show how two nodes resolve concurrent writes to the same field')
    .action(async () => (await import('./example.ts')).example(environment))
}

interface ServeFlags extends Omit<CatalogServeOptions, 'name' | 'join' | 'store' | 'indexed'> {
  readonly data: string
  readonly store?: string
  readonly nodeId?: string
  readonly peers: string[]
  readonly index?: string[]
}

function addServe(catalog: Command, environment: Environment, done: (status: number) => void): void {
  const serve = catalog
    .command('serve')
    .description('run a catalog node until it is stopped')
    .option('--data <dir>', `LevelDB data directory (env DATA, default ${DEFAULT_DATA})`)
    .option('--store <url>', 'sqlite:PATH or memory:, instead of --data (env STORE)')
    .option('--node-id <name>', 'name of this node, unique in the catalog (env NODE)')
    .option('--peers <address>', 'other nodes: tcp://HOST:PORT, comma-separated or repeated (env PEERS)', collectAll)
    .option('--rebuild', 'if the data is damaged, move it aside and fetch all entries from the peers')
    .option('--index <field>', 'metadata field to index, instead of the default fields; repeatable', collect)
    .option('--warm-up', 'prepare the indexes before listening, so that the first queries are fast')
  linkFlags(gossipFlags(httpFlags(serve, DEFAULT_ADDRESS))).action(async (flags: ServeFlags, command: Command) => {
    const store = storeOf(flags, command)
    const options = {
      ...flags,
      store,
      name: requireName(flags.nodeId, '--node-id'),
      join: flags.peers,
      indexed: flags.index,
    }
    const { serveCatalogCommand } = await import('./serve.ts')
    done(await serveCatalogCommand(options, environment))
  })
}

/** Picks the store. Precedence: the `--data` or `--store` flag, then the STORE variable, then the DATA variable. */
function storeOf({ data, store }: ServeFlags, command: Command): string {
  const [hasData, hasStore] = ['data', 'store'].map((name) => command.getOptionValueSource(name) === 'cli')
  if (hasData && hasStore) throw new UsageError('--data and --store cannot be used together', 'Use only one of them.')
  return hasData || store === undefined ? `leveldb:${data}` : store
}

interface QueryFlags {
  readonly peer: string
  readonly apiKey?: string
  readonly json: boolean
}

interface Requests {
  /** Adds a subcommand that sends a request to a running node. */
  readonly command: (name: string, description: string) => Command
  readonly query: (flags: QueryFlags) => QueryOptions
}

function requestsOf(catalog: Command, environment: Environment): Requests {
  const command = (name: string, description: string): Command =>
    catalog
      .command(name)
      .description(description)
      .option('--peer <url>', `HTTP API of a node (env CATALOG_URL, default ${DEFAULT_PEER})`)
      .option('--api-key <key>', 'API key, if the node requires one (env API_KEY)')
      .option('--json', 'print JSON', false)
  const query = ({ peer, apiKey, json }: QueryFlags): QueryOptions => ({
    url: peer,
    key: apiKey,
    advice: 'Start a node with joinery catalog serve, or point to a running one with --peer.',
    json,
    warnings: environment.stderr,
  })
  return { command, query }
}

/** The commands that query or change the catalog through a running node. */
function addQueries({ command, query }: Requests, environment: Environment, done: (status: number) => void): void {
  addRoster(command, (flags: QueryFlags) => rosterOverHttp(query(flags), '/catalog/roster'), environment)
  addSharding({ command, query, path: '/catalog/placement', nouns: ['entry', 'entries'] }, environment)
  const ask = () => import('./ask.ts')
  command('ls', 'list entries')
    .argument('[type]', 'snapshots or images (default: both)')
    .option('--partial', PARTIAL_HELP)
    .action(async (type: string | undefined, { partial, ...flags }: QueryFlags & Pick<Query, 'partial'>) =>
      (await ask()).printEntries({ type, partial }, query(flags), environment),
    )
  command('query', 'find entries by their words and fields')
    .argument('<query>')
    .addHelpText('after', QUERY_HELP)
    .option('--type <type>', 'snapshots or images')
    .option('--sort <field>', 'sort by this field or by id; prefix the name with - to reverse the order')
    .option('--fields <names>', 'metadata fields to print, comma-separated')
    .option('--partial', PARTIAL_HELP)
    .action(async (q: string, { type, sort, fields, partial, ...flags }: QueryFlags & Omit<Query, 'q'>) =>
      (await ask()).printEntries({ q, type, sort, fields, partial }, query(flags), environment),
    )
  command('get', 'print an entry')
    .argument('<entry>', 'snapshots/ID or images/ID')
    .option('--explain', 'show which writes won, and which values they replaced', false)
    .action(async (entry: string, { explain, ...flags }: QueryFlags & { readonly explain: boolean }) =>
      (await ask()).printEntry(entry, { ...query(flags), explain }, environment),
    )
  command('add', 'add an entry, or add metadata to an existing one')
    .argument('<entry>', 'snapshots/ID or images/ID')
    .argument('[metadata]', 'a JSON object', '{}')
    .action(async (entry: string, text: string, flags: QueryFlags) => (await ask()).addEntry(entry, text, query(flags)))
  command('set', 'write metadata fields of an existing entry')
    .argument('<entry>', 'snapshots/ID or images/ID')
    .argument('<metadata>', 'a JSON object')
    .action(async (entry: string, text: string, flags: QueryFlags) =>
      (await ask()).setFields(entry, text, query(flags)),
    )
  command('rm', 'remove an entry')
    .argument('<entry>', 'snapshots/ID or images/ID')
    .action(async (entry: string, flags: QueryFlags) => (await ask()).removeEntry(entry, query(flags)))
  command('import', 'import entries from a file: JSON Lines, a JSON array or CSV')
    .argument('<file>', 'the file, or - for standard input')
    .option('--type <type>', 'snapshots or images, for entries without a type')
    .action(async (file: string, { type, ...flags }: QueryFlags & { readonly type?: string }) =>
      (await import('./import.ts')).importEntries({ file, type, ...query(flags) }, environment),
    )
  command('export', 'export entries to a file that joinery catalog import can read')
    .argument('[file]', `the file to create, or ${STDOUT} for standard output`, STDOUT)
    .option('--format <format>', 'jsonl, json or csv (default: inferred from the file name, otherwise jsonl)')
    .option('--type <type>', 'export only this type: snapshots or images')
    .action(async (file: string, flags: QueryFlags & Pick<ExportOptions, 'type' | 'format'>) =>
      (await import('./export.ts')).exportEntries({ ...flags, ...query(flags), file }, environment),
    )
  command('sync', 'transfer changes between two nodes, in both directions, until they converge')
    .argument('<other>', 'HTTP API of the other node')
    .action(async (other: string, flags: QueryFlags) =>
      (await ask()).syncNodes({ ...query(flags), other }, environment),
    )
  command('verify', 'compare two nodes entry by entry; fails if they differ')
    .argument('<other>', 'HTTP API of the other node')
    .action(async (other: string, flags: QueryFlags) =>
      done(await (await ask()).verifyNodes({ ...query(flags), other }, environment)),
    )
}
