/** Checks the options of `createSyncServer`, and translates them into those of `openServer`. */
import { randomBytes } from 'node:crypto'
import { describeSchemas } from '@joinery/core/json-schema'
import { parseFilesUrl } from '@joinery/storage/files'
import { defaultStoreUrl, parseStoreUrl, type StoreUrl } from '@joinery/storage/url'
import { nodeScheduler } from '@joinery/transport/scheduler'
import type { OpenServerOptions } from '../open-server.ts'
import {
  type Checks,
  checkEach,
  commonChecks,
  flag,
  group,
  isObject,
  must,
  object,
  requireOneSignIn,
  text,
  tokenChecks,
} from '../option-checks.ts'
import { PeerNetwork } from '../peers/network.ts'
import type { SyncServerOptions } from './options.ts'

const place = must('a string or an object', (value) => typeof value === 'string' || isObject(value))

const checks: Checks<SyncServerOptions> = {
  ...commonChecks,
  store: place,
  files: place,
  path: text,
  console: flag,
  insecure: flag,
  tokens: group({ ...tokenChecks, optional: flag }),
  peers: group({ listen: text, secret: text }),
  schemas: object,
  audit: must('an audit log', (value) => isObject(value) && typeof value.record === 'function'),
  logger: object,
  traces: object,
  tracer: object,
}

export function checkOptions(options: SyncServerOptions): void {
  if (!isObject(options as unknown) || options instanceof Promise) throw new TypeError('the options must be an object')
  checkEach(options, checks)
  requireOneSignIn(options)
}

export async function serverOptionsOf(
  options: SyncServerOptions,
): Promise<Omit<OpenServerOptions, 'logger' | 'metrics'>> {
  // Read each option explicitly: a spread would miss inherited ones, such as a `policy` getter on a class.
  const { policy, audit, sessionLimits, fileLimits, historyLimits, privateWebhooks, webhookLimits, traces } = options
  const same = { policy, audit, sessionLimits, fileLimits, historyLimits, privateWebhooks, webhookLimits, traces }
  const { files, peers, tracer, serviceLimits: limits } = options
  if (tracer && !tracer.startSpan) throw new TypeError("tracer must be a Tracer, such as trace.getTracer('joinery')")
  if (traces && !URL.canParse(traces.endpoint)) throw new TypeError('traces.endpoint must be an http or https URL')
  const given = options.store ?? defaultStoreUrl
  const store = typeof given === 'string' ? { url: storeUrlOf(given) } : { open: await given }
  if (!store.url && !store.open?.identity) throw new TypeError('store must be a URL, a path or an open Store')
  return {
    ...same,
    store,
    files: typeof files === 'string' ? { url: parseFilesUrl(files) } : files && { open: files },
    network: peers && networkOf(peers, store),
    tracer,
    schemas: options.schemas && describeSchemas(options.schemas),
    webrtc: options.webrtc ?? {},
    webhookGone: options.webhookGone,
    limits,
    random: randomBytes,
    nowMs: Date.now,
  }
}

function storeUrlOf(given: string): StoreUrl {
  const isPath = given !== 'memory' && !/^[a-z][a-z0-9+.-]+:/i.test(given)
  return parseStoreUrl(isPath ? `sqlite:${given}` : given)
}

function networkOf({ listen, secret }: Required<SyncServerOptions>['peers'], store: OpenServerOptions['store']) {
  if (store.url?.kind !== 'postgres' && !store.open?.watch)
    throw new TypeError('option "peers" requires a PostgreSQL store')
  if (!/^tcp:\/\/(?!0\.0\.0\.0:|\[::\]:).+:\d+$/.test(listen)) {
    throw new TypeError(`peers.listen must be tcp://HOST:PORT with a host that other servers can reach, got ${listen}`)
  }
  if (typeof secret !== 'string') throw new TypeError('peers.secret must be a string')
  const scheduler = nodeScheduler(() => performance.now())
  return new PeerNetwork({ listen, secret: Buffer.from(secret.trim()), random: randomBytes, scheduler })
}
