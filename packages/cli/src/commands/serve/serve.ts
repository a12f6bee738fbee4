/** `joinery serve`: runs a server configured from the command line. */
import type { SchemaDescription } from '@joinery/core/json-schema'
import { tryAddress } from '@joinery/http'
import {
  type AuditFile,
  createServer,
  type JoineryServer,
  LoadRecorder,
  openAuditFile,
  serverMetrics,
} from '@joinery/server'
import { type OpenServer, openServer } from '@joinery/server/internal'
import { parseFilesUrl } from '@joinery/storage/files'
import { formatStoreUrl, parseStoreUrl, type StoreUrl } from '@joinery/storage/url'
import { sessionLimits } from '@joinery/sync'
import { UsageError } from '../../failures/failure.ts'
import { movePageTree } from '../../migrations/demo-page-tree.ts'
import { defined, type LogLevel } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { consoleFolder } from '../../serving/console.ts'
import type { HttpOptions } from '../../serving/http-flags.ts'
import { createLog } from '../../serving/log.ts'
import { withLog } from '../../serving/log-metrics.ts'
import { type MemoryFlag, queueBytesMax } from '../../serving/memory/memory-flag.ts'
import { limitMemory } from '../../serving/memory/process-memory.ts'
import { stopRequest, storeLoss } from '../../serving/stop-request.ts'
import { readTls } from '../../serving/tls.ts'
import { startCompanion } from './companion.ts'
import { DEMO_TENANT, demoSite, seedDemo } from './demo/demo.ts'
import { type DemoPeople, demoPeople } from './demo/people.ts'
import { type FileFlags, fileLimitsOf } from './file-flags.ts'
import type { PeerFlags } from './peer-flags.ts'
import { peerNetwork } from './peer-network.ts'
import { readPolicy } from './policy-file.ts'
import { readTokenOptions, type TokenFlags } from './token-flags.ts'
import { type TraceFlags, traceOptionsOf } from './trace-flags.ts'
import type { WebRtcFlags } from './webrtc-flags.ts'
import { webRtcOptionsOf } from './webrtc-options.ts'

const DAY_MS = 86_400_000

export interface ServeOptions
  extends HttpOptions,
    TokenFlags,
    FileFlags,
    PeerFlags,
    TraceFlags,
    WebRtcFlags,
    MemoryFlag {
  readonly store: string
  /** The maximum time that a long-polling request may wait, in milliseconds. */
  readonly longestWait?: number
  /** How many versions of each document to keep in its history. */
  readonly keepHistory?: number
  /** The number of days to keep checkpoints (snapshots of older versions). */
  readonly keepHistoryDays?: number
  /** The shortest time between two compactions of a document, in milliseconds. */
  readonly compactEvery?: number
  /** Path of the module that exports the authorization policy. */
  readonly policy?: string
  /** Path of the module that exports the schemas of all tenants. */
  readonly schemas?: string
  /** Path of the audit log, which records all permission changes. */
  readonly audit?: string
  /** Whether to serve the console at `/console`. Default: on. */
  readonly console?: 'on' | 'off'
  /** Whether clients may receive changes before they are durable. Default: on, except with PostgreSQL. */
  /** Let webhooks call this machine and private networks. */
  readonly privateWebhooks?: boolean
  /** Whether a 410 response disables a webhook, or is retried like any other refusal. Default: `disable`. */
  readonly webhookGone?: 'disable' | 'retry' | undefined
  /** Serve the sample application at `/` and create its first list. */
  readonly demo: boolean
  /** Let people sign in to the sample application by choosing a name. */
  readonly demoPeople?: boolean
  /** A command to run alongside the server. The server stops when the command exits. */
  readonly command?: readonly string[]
  readonly logLevel: LogLevel
}

/** Runs the server until it stops, and returns the exit status: 0 for a clean stop with all requests completed. */
export async function serve(options: ServeOptions, environment: Environment): Promise<number> {
  const url = parseStoreUrl(options.store)
  const files = options.files === undefined ? undefined : { url: parseFilesUrl(options.files) }
  const tls = await readTls(options)
  const webrtc = webRtcOptionsOf(options)
  const people = demoPeopleOf(options, environment)
  const tokens = people?.tokens ?? (await readTokenOptions(options))
  const policy = options.policy === undefined ? undefined : await readPolicy(options.policy)
  const schemas = await readSchemas(options)
  const { random, nowMs, version, stderr, variables } = environment
  const logger = createLog({ level: options.logLevel, output: stderr })
  const traces = traceOptionsOf(options, environment, (message) => logger.warn(message))
  // Install the graceful shutdown handler before any write can be acknowledged.
  const stop = stopRequest(environment, logger)
  await tryAddress(options.addr)
  const network = await peerNetwork(options, url, environment)
  const audit = options.audit === undefined ? undefined : await openAudit(options.audit, nowMs)
  let opened: OpenServer | undefined
  try {
    const load = new LoadRecorder({ metrics: withLog(serverMetrics(), stderr), nowMs })
    const { metrics } = load
    const parts = { store: { url }, files, variables, logger, metrics, random, nowMs, policy, audit, network, traces }
    opened = await openServer({
      ...parts,
      schemas,
      webrtc,
      ...limitMemory(options, logger),
      sessionLimits: { feedTotalBytesMax: queueBytesMax(options, sessionLimits.feedTotalBytesMax) },
      limits: defined({ historyVersionsMin: options.keepHistory, compactionMsMin: options.compactEvery }),
      historyLimits: defined({ checkpointKeptMs: options.keepHistoryDays && options.keepHistoryDays * DAY_MS }),
      fileLimits: fileLimitsOf(options),
      privateWebhooks: options.privateWebhooks,
      webhookGone: options.webhookGone,
    })
    const { store, keys, service } = opened
    // Otherwise a start without the options for sign-in would serve people's documents to anybody.
    if (tokens && !people) await keys.keepRequired()
    if (options.demo && (await seedDemo(service, store))) logger.info('created the list of the sample application')
    if (options.demo) await movePageTree(service, store, DEMO_TENANT)
    await people?.seed(service, store)
    const server = await createServer({
      service,
      metrics,
      keys,
      tokens,
      logger,
      random,
      now: nowMs,
      version,
      address: options.addr,
      tls,
      allowOrigins: options.allowOrigin,
      insecure: options.insecure,
      limits: defined({ keepAliveTimeoutMs: options.keepAlive, waitMsMax: options.longestWait }),
      console: options.console === 'off' ? undefined : { folder: consoleFolder, store, load, network },
      site: options.demo ? { ...demoSite, made: { '/people.json': () => people?.list(keys) ?? [] } } : undefined,
    })
    announce(server, url, options, environment)
    logger.info({ url: server.url, loopbackOnly: server.loopbackOnly, storeId: store.identity.storeId }, 'listening')
    const companion = options.command && startCompanion(options.command, server.url, environment)
    const code = await Promise.race([stop, storeLoss(store, logger), companion?.ended ?? stop])
    await companion?.stop()
    const clean = await server.close()
    await opened.close()
    logger.info({ clean }, 'stopped')
    return clean ? code : 1
  } finally {
    await opened?.close()
    await audit?.close()
  }
}

function demoPeopleOf(options: ServeOptions, { random, nowMs }: Environment): DemoPeople | undefined {
  if (!options.demoPeople) return undefined
  if (!options.demo) throw new UsageError('--demo-people needs --demo', 'Add --demo.')
  if (options.insecure || options.jwks !== undefined || options.jwtSecretFile !== undefined) {
    throw new UsageError(
      '--demo-people allows signing in as any user without a password, so it is for local demos only',
      'Do not combine it with --insecure, --jwks or --jwt-secret-file.',
    )
  }
  return demoPeople({ random, nowMs })
}

async function openAudit(path: string, nowMs: () => number): Promise<AuditFile> {
  try {
    return await openAuditFile({ path, nowMs })
  } catch (error) {
    throw new UsageError(`cannot open the audit log: ${(error as Error).message}`, 'Specify a writable file.')
  }
}

function needed(server: JoineryServer, tokens: string | undefined): string {
  if (tokens !== undefined) return 'a token or an API key is required'
  return server.keysRequired() ? 'an API key is required' : 'no API keys yet'
}

function announce(
  server: JoineryServer,
  url: StoreUrl,
  { demo, demoPeople, command, jwks, jwtSecretFile, console }: ServeOptions,
  { stdout, stderr, version }: Environment,
): void {
  const heading = `Joinery ${version} is listening on ${server.url}\n`
  const access = server.loopbackOnly
    ? 'this machine only (loopback)'
    : `any machine that can reach ${server.host}:${server.port}`
  const details = [
    ...(demo
      ? [
          `  app     ${server.url}/  ${demoPeople ? '(pick a different user per window)' : '(open it in two windows)'}`,
          `  pages   ${server.url}/pages/`,
          `  map     ${server.url}/map/`,
        ]
      : []),
    `  store   ${formatStoreUrl(url)}${url.kind === 'memory' ? '  (lost when the server stops)' : ''}`,
    `  access  ${access}; ${needed(server, jwks ?? jwtSecretFile)}`,
    `  API     ${server.url}/openapi.json`,
    `  live    ${server.url.replace(/^http/, 'ws')}/v1/sync`,
    `  metrics ${server.url}/metrics`,
    ...(console === 'off' ? [] : [`  console ${server.url}/console`]),
    '',
  ]
  // Under `joinery dev`, print only the heading, to leave room for the child command's output.
  stdout.write(command === undefined ? heading + details.join('\n') : heading)
  if (command !== undefined && stderr.isTTY) stderr.write(`  console ${server.url}/console\n`)
}

async function readSchemas({ schemas: path }: ServeOptions): Promise<readonly SchemaDescription[] | undefined> {
  if (path === undefined) return undefined
  const { readSchemaModule } = await import('../../options/schema-module.ts')
  return (await readSchemaModule(path)).descriptions
}
