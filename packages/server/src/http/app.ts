/** The HTTP application: a fetch handler over the document service, for use in `createServer` or another server. */
import {
  type HttpEnv,
  HttpError,
  holdRequest,
  type Load,
  type LoadGate,
  loadGate,
  problemResponse,
  type RoutedApp,
} from '@joinery/http'
import { HttpLinks } from '@joinery/transport/http-link-server'
import { accessByKey } from '../access/by-key.ts'
import type { HttpOptions, ResolvedOptions } from './context.ts'
import { CredentialWatch } from './credential-watch.ts'
import type { HttpHooks } from './endpoint.ts'
import { liveSessions, type SessionEvents, type Sessions } from './sessions.ts'
import { Streams } from './streams.ts'

/** The sync server's HTTP application, and the state of its open connections. */
export interface App {
  readonly fetch: RoutedApp['fetch']
  /** The requests in progress, and whether the server is stopping. */
  readonly load: Load
  /** Notifies open streams and sessions when their credentials no longer grant access. */
  readonly grants: CredentialWatch
  /** The open event streams, tracked so that the policy can be re-evaluated for them. */
  readonly streams: Streams
  /** The open sync sessions. */
  readonly sessions: Sessions
  /** Sync sessions carried over plain HTTP requests instead of WebSockets. */
  readonly links: HttpLinks<SessionEvents>
}

/** The state that the HTTP API shares with the sync sessions. */
export interface AppParts extends Omit<App, 'fetch' | 'load'> {
  readonly options: ResolvedOptions
  readonly hooks: readonly HttpHooks[]
  readonly gate: LoadGate
}

interface Composition {
  readonly hooks: readonly HttpHooks[]
  /** Called at the first request, because the API and its schemas are costly to load and build. */
  readonly loadApi: (parts: AppParts) => Promise<App['fetch']>
}

export function createAppWith(given: HttpOptions, { hooks, loadApi }: Composition): App {
  const { service, limits, keys, access = accessByKey(keys) } = given
  const options: ResolvedOptions = { ...given, access }
  const gate = loadGate(limits)
  const { load } = gate
  const { live, signOuts } = service
  const grants = new CredentialWatch({
    access,
    signOuts,
    scheduler: live.scheduler,
    reauthenticateMs: limits.reauthenticateMs,
  })
  const streams = new Streams()
  const sessions = liveSessions({ ...options, load, grants, hooks })
  const links = httpLinks(options, sessions)
  const fetch = onFirstRequest(() => loadApi({ options, hooks, gate, grants, streams, sessions, links }), options)
  return { fetch, load, grants, streams, sessions, links }
}

function onFirstRequest(load: () => Promise<App['fetch']>, { log, random }: HttpOptions): App['fetch'] {
  let loading: Promise<App['fetch']> | undefined
  let loaded: App['fetch'] | undefined
  const loadOnce = (): Promise<App['fetch']> => {
    loading ??= load()
    return loading
  }
  return async (...request) => {
    try {
      loaded ??= await holdRequest((request[1] as HttpEnv['Bindings'] | undefined)?.incoming, loadOnce)
    } catch (cause) {
      const requestId = Buffer.from(random(12)).toString('base64url')
      log.failed(cause, { requestId }, 'the HTTP API could not be loaded; restart the server')
      return problemResponse(new HttpError('INTERNAL', 'the HTTP API could not be loaded'), requestId)
    }
    return loaded(...request)
  }
}

function httpLinks(
  { random, service, limits: { linksMax } }: HttpOptions,
  sessions: Sessions,
): HttpLinks<SessionEvents> {
  const { scheduler, limits } = service.live
  return new HttpLinks({
    newName: () => Buffer.from(random(LINK_NAME_BYTES)).toString('base64url'),
    scheduler,
    frameBytesMax: limits.frameBytesMax,
    get linksMax() {
      return sessions.devices.withTabs(linksMax)
    },
    onConnection: (link) => sessions.accept(link, Buffer.from(random(12)).toString('base64url')),
  })
}

/** A connection's id authenticates its requests, so it must not be guessable. */
const LINK_NAME_BYTES = 24
