/** The options of `joinery nats-kv`. */
import type { Command } from 'commander'
import { UsageError } from '../../failures/failure.ts'
import { choice, defined, type LogLevel, listed, logLevelFlag, wholeNumber } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { keepAliveFlag } from '../../serving/timeouts.ts'
import { type ConnectionFlags, connectionFlags } from './connection-flags.ts'
import { goDuration, goTruth } from './go-flags.ts'
import type { SyncOptions } from './sync.ts'

const DEFAULT_BUCKET = 'config'
const FETCH_BATCH_MAX = 10_000

/** Imported on demand, since the NATS client is an optional dependency. */
const connectionOptions: typeof import('./connection.ts').connectionOptions = async (...given) =>
  (await import('./connection.ts')).connectionOptions(...given)

export function addNatsKv(program: Command, environment: Environment, done: (status: number) => void): void {
  const natsKv = program.command('nats-kv').description('replicate a NATS KV bucket across sites, writable at each')
  addSync(natsKv, environment, done)
  addTools(natsKv, environment, done)
}

interface SyncFlags extends ConnectionFlags {
  readonly keepAlive: number
  readonly bucket: string
  readonly nodeId?: string
  readonly repSubj: string
  readonly repStream: string
  readonly durable?: string
  readonly announceOnStart: string | true
  readonly announceOnReconnect: string | true
  readonly reconcileEvery: string
  readonly peerDomains?: string
  readonly batch: string | true
  readonly standby: string | true
  readonly fetchBatch: string
  readonly fetchWait: string
  readonly metricsAddr?: string
  readonly logFormat: string
  readonly logLevel: LogLevel
}

function addSync(natsKv: Command, environment: Environment, done: (status: number) => void): void {
  const command = natsKv.command('sync').description('run the agent for this site until it is stopped (nats-kv-syncd)')
  const sync = keepAliveFlag(connectionFlags(command))
    .option('--bucket <name>', 'the bucket to replicate; created if it does not exist', DEFAULT_BUCKET)
    .option('--node-id <name>', 'unique name of this site (env NODE_ID)')
    .option('--rep-subj <subject>', 'subject that operations are published on', 'rep.kv.ops')
    .option('--rep-stream <name>', 'stream that stores the operations', 'REPKVOPS')
    .option('--durable <name>', 'consumer that stores the position in that stream (default syncd-NODE)')
    .option('--announce-on-start [bool]', 'compare the bucket with the other sites on startup', 'true')
    .option('--announce-on-reconnect [bool]', 'compare the bucket with a site when it is reachable again', 'true')
    .option('--reconcile-every <duration>', 'how often to compare the bucket with other sites; 0 disables it', '5m')
    .option(
      '--peer-domains <names>',
      'JetStream domains of the other sites, comma-separated; those with a running agent are found automatically',
    )
    .option('--standby [bool]', 'wait while another agent with this --node-id runs, and take over from it', 'true')
    .option('--batch [bool]', 'publish operations in batches while the agents of all sites have this option', 'false')
    .option('--fetch-batch <count>', 'number of operations to fetch at once', '256')
    .option('--fetch-wait <duration>', 'how long a fetch waits for new operations', '5s')
    .option('--metrics-addr <address>', 'HOST:PORT or :PORT for /metrics and /healthz (default: not served)')
    .option('--log-format <format>', 'json, text, or auto (text on a terminal)', 'auto')
  logLevelFlag(sync).action(async (flags: SyncFlags) => {
    const options = syncOptions(flags)
    const connection = await connectionOptions(flags, environment)
    const { sync } = await import('./sync.ts')
    done(await sync({ ...options, connection }, environment))
  })
}

function syncOptions(flags: SyncFlags): Omit<SyncOptions, 'connection'> {
  const { nodeId: node, keepAlive, metricsAddr } = flags
  if (node === undefined) throw new UsageError('--node-id is missing', 'Give each site its own name, such as site-a.')
  const fetchBatch = wholeNumber('--fetch-batch', flags.fetchBatch)
  if (fetchBatch < 1 || fetchBatch > FETCH_BATCH_MAX) {
    throw new UsageError(`--fetch-batch is ${fetchBatch}, which is out of range`, `Expected 1 to ${FETCH_BATCH_MAX}.`)
  }
  return {
    bucket: name('--bucket', flags.bucket),
    node: nodeName(node),
    operations: {
      subject: subject('--rep-subj', flags.repSubj),
      name: name('--rep-stream', flags.repStream),
      durable: name('--durable', flags.durable ?? `syncd-${node.replace(/[^\w-]/g, '-')}`),
    },
    reconcile: {
      onStart: goTruth('--announce-on-start', flags.announceOnStart),
      onReconnect: goTruth('--announce-on-reconnect', flags.announceOnReconnect),
      everyMs: goDuration('--reconcile-every', flags.reconcileEvery),
    },
    peerDomains: listed(flags.peerDomains ?? '').map((domain) => name('--peer-domains', domain)),
    standby: goTruth('--standby', flags.standby),
    batch: goTruth('--batch', flags.batch),
    fetchBatch,
    fetchWaitMs: Math.max(1_000, goDuration('--fetch-wait', flags.fetchWait)),
    logFormat: choice('--log-format', flags.logFormat, ['auto', 'json', 'text']),
    logLevel: flags.logLevel,
    keepAlive,
    ...defined({ metricsAddr }),
  }
}

interface BucketFlags extends ConnectionFlags {
  readonly bucket: string
  readonly json: boolean
}

/** The commands that read or write a bucket, with or without an agent. */
function addTools(natsKv: Command, environment: Environment, done: (status: number) => void): void {
  const command = (called: string, description: string): Command =>
    connectionFlags(natsKv.command(called).description(description))
      .option('--bucket <name>', 'the bucket', DEFAULT_BUCKET)
      .option('--json', 'print JSON', false)
  const connected = async (flags: BucketFlags) => ({
    ...flags,
    connection: await connectionOptions(flags, environment),
  })
  const bucket = () => import('./bucket.ts')
  command('status', 'show the state of the bucket and of its agent at this site').action(async (flags: BucketFlags) =>
    (await import('./ask.ts')).printStatus(await connected(flags), environment),
  )
  command('verify', 'compare the bucket at two sites: keys, values and timestamps')
    .requiredOption('--a <url>', 'NATS server of the first site')
    .requiredOption('--b <url>', 'NATS server of the second site')
    .action(async (flags: BucketFlags & { readonly a: string; readonly b: string }) => {
      const { verify } = await import('./ask.ts')
      const a = await connectionOptions(flags, environment, flags.a)
      const b = await connectionOptions(flags, environment, flags.b)
      done(await verify({ ...flags, a, b }, environment))
    })
  command('put', 'write a value')
    .argument('<key>')
    .argument('<value>', 'the value, or - for standard input')
    .action(async (key: string, value: string, flags: BucketFlags) =>
      (await bucket()).put(await connected(flags), key, value, environment),
    )
  command('get', 'print a value; exit status 1 if there is none')
    .argument('<key>')
    .option('--raw', 'do not append a newline to text that lacks one', false)
    .action(async (key: string, flags: BucketFlags & { readonly raw: boolean }) =>
      done(await (await bucket()).get({ ...(await connected(flags)), raw: flags.raw }, key, environment)),
    )
  command('del', 'delete a key')
    .argument('<key>')
    .action(async (key: string, flags: BucketFlags) => (await bucket()).remove(await connected(flags), key))
  command('import', 'import records from a file: JSON Lines such as {"key":"a","value":"1"}, a JSON array or CSV')
    .argument('<file>', 'the file, or - for standard input')
    .action(async (file: string, flags: BucketFlags) =>
      (await import('./import.ts')).importFile(await connected(flags), file, environment),
    )
  command('ls', 'list keys').action(async (flags: BucketFlags) =>
    (await bucket()).list(await connected(flags), environment),
  )
  command('watch', 'print writes as they happen').action(async (flags: BucketFlags) =>
    (await bucket()).watch(await connected(flags), environment),
  )
}

/** Validates a bucket, stream or consumer name, which must be usable as a NATS subject token. */
function name(option: string, text: string): string {
  if (/^[\w-]{1,128}$/.test(text)) return text
  throw new UsageError(`${option} is ${JSON.stringify(text)}, not a valid name`, 'Use 1-128 letters, digits, - and _.')
}

function subject(option: string, text: string): string {
  if (/^[^\s.*>]+(\.[^\s.*>]+)*$/.test(text)) return text
  throw new UsageError(
    `${option} is ${JSON.stringify(text)}, not a literal subject`,
    'Omit wildcards, as in rep.kv.ops.',
  )
}

function nodeName(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what it finds.
  if (text !== '' && Buffer.byteLength(text) <= 128 && !/[\u0000-\u001f\u007f]/.test(text)) return text
  throw new UsageError('--node-id is malformed', 'Use 1 to 128 bytes of text without control characters.')
}
