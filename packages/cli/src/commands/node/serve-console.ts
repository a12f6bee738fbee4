/** `joinery node start --http`: an HTTP server with the console, metrics and health checks. */
import {
  type Api,
  addJsonEndpoint,
  addWatchEndpoint,
  asRefusal,
  httpErrors,
  type RunningHost,
  type ServeApiOptions,
  serveApi,
} from '@joinery/http'
import { type JoineryNode, placementOf, rosterOf, withRemarks } from '@joinery/node'
import { nodeReceipts } from '@joinery/node/internal'
import type { Scheduler } from '@joinery/sync'
import { z } from 'zod'
import type { Environment } from '../../process/environment.ts'
import { consoleSite } from '../../serving/console.ts'
import { readTls, type TlsOptions } from '../../serving/tls.ts'

const STATUS = '/v1/placement'
const WATCH = '/v1/watch'
/** Interval at which the placement is checked for changes while a console is open. */
const WATCH_MS = 1_000

export interface ConsoleOptions extends TlsOptions {
  readonly http: string
  readonly httpDocuments?: boolean
  readonly insecure: boolean
}

interface ConsoleParts extends Pick<ServeApiOptions, 'keys' | 'logger' | 'metrics' | 'scheduler'> {
  readonly node: JoineryNode
}

export async function serveConsole(
  options: ConsoleOptions,
  { node, ...parts }: ConsoleParts,
  { random, nowMs, version }: Environment,
): Promise<RunningHost> {
  const { scheduler } = parts
  const serving: ServeApiOptions = {
    ...parts,
    address: options.http,
    insecure: options.insecure,
    tls: await readTls(options),
    site: consoleSite('node'),
    now: () => scheduler.nowMs(),
    random,
    version,
  }
  const api = consoleApi(node, scheduler)
  if (!options.httpDocuments) return await serveApi(serving, api)
  const { withDocuments } = await import('./document-routes.ts')
  return await serveApi(serving, withDocuments(api, { node, scheduler, wallMs: nowMs }))
}

function consoleApi(node: JoineryNode, scheduler: Scheduler): Api<never> {
  const { node: name, region } = node.status()
  const read = () => ({ node: name, region, placement: placementOf(node).status() })
  return {
    info: { title: 'Joinery node', description: 'The placement of documents.' },
    headers: [],
    gated: ['/v1/*'],
    table: httpErrors,
    parameters: {},
    routeOf: (path) => (path === STATUS || path === WATCH ? path : 'other'),
    asRefusal,
    storeLost: () => node.storeLost ?? node.storeFull,
    receipts: () => nodeReceipts(node),
    roster: { path: '/v1/roster', get: () => rosterOf(node), statusPaths: [STATUS, WATCH], withRemarks },
    addRoutes(to) {
      addJsonEndpoint(to, `GET ${STATUS}`, {
        operationId: 'getPlacement',
        summary: 'Get the placement',
        description: 'Rules, nodes and handovers. `placement` is absent if the cluster has never had a rule.',
        returns: z.object({ node: z.string(), region: z.string(), placement: z.looseObject({}).optional() }),
        handle: read,
      })
      addWatchEndpoint(
        { ...to, scheduler },
        {
          path: WATCH,
          operationId: 'watchPlacement',
          events: '`placement` is sent when the placement or its progress has changed.',
          watch: (send) => poll(read, scheduler, () => send('placement', {})),
        },
      )
    },
  }
}

/** Calls `onChange` whenever the result of `read` has changed. Returns a function that stops polling. */
function poll(read: () => object, scheduler: Scheduler, onChange: () => void): () => void {
  let last = JSON.stringify(read())
  const check = (): void => {
    cancel = scheduler.after(WATCH_MS, check)
    const now = JSON.stringify(read())
    if (now !== last) onChange()
    last = now
  }
  let cancel = scheduler.after(WATCH_MS, check)
  return () => cancel()
}
