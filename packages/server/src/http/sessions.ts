/**
 * Manages live sessions on any transport: authenticates them, limits their number per tenant, and ends them when a key
 * or permission is revoked or the server stops.
 */
import { isDotSegment, isUsableText, type Load } from '@joinery/http'
import {
  type Hello,
  type Link,
  type Opened,
  Packer,
  type Principal,
  readListQuery,
  ServerSession,
  type SessionBudgets,
  type SessionHost,
  SessionRefusal,
  type Subscribe,
  sessionBudgets,
} from '@joinery/sync'
import type { Extensions } from '@joinery/sync/internal'
import { nodeCompression } from '@joinery/transport/deflate'
import type { LinkEvents } from '@joinery/transport/websocket-server'
import type { Sender } from '../access/access.ts'
import type { BaseService } from '../base-service.ts'
import { ServerError } from '../errors.ts'
import { CountedLink } from '../metrics/traffic.ts'
import { askAll } from '../policy/ask-all.ts'
import type { ResolvedOptions } from './context.ts'
import type { CredentialWatch } from './credential-watch.ts'
import { Devices, type Tab } from './devices.ts'
import { sessionJournal } from './session-journal.ts'
import { afterToken } from './token-end.ts'

/** The interface through which a connection drives its session. */
export interface SessionEvents extends LinkEvents {
  /** Undefined until the handshake completes. */
  readonly tenant: string | undefined
  /** The client's node id. Undefined until the handshake completes. */
  readonly node?: string | undefined
  /** Sets the connection's remote address and HTTP request. Must be called before the first frame. */
  sentBy(sender: Sender): void
}

export interface OpenSession {
  readonly session: ServerSession
  /** When the connection began, by the wall clock. */
  readonly sinceMs: number
}

/** The sync sessions of a server, over any transport. */
export interface Sessions {
  /** The resource budgets shared by all sessions. */
  readonly budgets: SessionBudgets
  /** Counts the sessions and their subscriptions. @internal */
  readonly devices: Devices
  /** Starts a session on a connection. `name` identifies it in the log. */
  accept(link: Link, name: string): SessionEvents
  /** Returns all sessions, including those that have not completed the handshake. */
  open(): readonly OpenSession[]
  /** Re-evaluates the policy for all subscriptions, and ends those that are no longer allowed. */
  review(): Promise<void>
  /** Closes all sessions and asks their clients to reconnect within `reconnectWindowMs`. */
  drain(): void
}

export interface SessionHooks {
  /** The extension channels of the sync protocol that the feature serves. */
  readonly extensions?: Extensions
  /** Runs before a device's first session, and may throw to refuse it. Returns a callback for when its last ends. */
  beforeSession?(tenant: string): Promise<() => void>
}

export interface SessionsOptions extends ResolvedOptions {
  readonly hooks: readonly SessionHooks[]
  readonly load: Load
  readonly grants: CredentialWatch
}

export function liveSessions(options: SessionsOptions): Sessions {
  const { limits, service, grants, metrics } = options
  const onSent = (bytes: number): void => metrics?.frame?.('sent', bytes)
  const { scheduler, limits: sessionLimits } = service.live
  /** Open sessions and their start times. */
  const sessions = new Map<ServerSession, number>()
  const host = sessionHost(options)
  const budgets = sessionBudgets(sessionLimits)
  const packer = new Packer(nodeCompression)
  const extensions: Extensions = Object.assign({}, ...options.hooks.map((hooks) => hooks.extensions))
  const devices = new Devices({
    limits,
    subscriptions: budgets.subscriptions,
    subscriptionsMax: sessionLimits.subscriptionsMax,
    connect: (tenant) => beforeSession(options.hooks, tenant),
  })
  const retry = { retryAfterMs: 0, windowMs: limits.reconnectWindowMs }
  const unwatch = service.onNewStoreId?.(() => {
    for (const session of sessions.keys()) session.end(1001, 'unavailable', 'the store has a new id', retry)
  })
  return {
    budgets,
    devices,
    accept(link, name) {
      let sender: Sender | undefined
      const slot = slotOf(host, {
        async greet(hello) {
          const from = sender ?? UNKNOWN
          // Release the HTTP request after the handshake, unless authentication needs its cookies again.
          if (!options.access.cookies) sender = undefined
          return await grants.identify(() => principalOf(hello, from, options))
        },
        devices,
        grants,
        onRevoked: ({ code, message }) => session.end(1008, code, message),
        awaitEnd: (principal) =>
          afterToken(principal, () => session.end(1008, 'unauthenticated', 'the token has expired'), {
            scheduler,
            limits,
          }),
        // Defer the permission review until the session has switched to the new token's principal.
        onRenewed: () => void scheduler.after(0, () => void reviewSessions([session], service)),
      })
      const session: ServerSession = new ServerSession({
        link: new CountedLink(link, onSent),
        host: slot.host,
        scheduler,
        name,
        limits: sessionLimits,
        budgets,
        packer,
        extensions,
        observer: sessionJournal(name, options),
      })
      sessions.set(session, scheduler.nowMs())
      return {
        get tenant() {
          return session.principal?.tenant
        },
        get node() {
          return session.principal?.node
        },
        sentBy(from) {
          sender = from
        },
        receive(frame) {
          metrics?.frame?.('received', frame.length)
          session.receive(frame)
        },
        pinged: () => session.heard(),
        drained: () => session.drained(),
        closed() {
          sessions.delete(session)
          session.closed()
          slot.leave()
        },
      }
    },
    open: () => Array.from(sessions, ([session, sinceMs]) => ({ session, sinceMs })),
    async review() {
      service.lists?.review()
      service.collections?.review()
      service.search?.review()
      await reviewSessions(sessions.keys(), service)
    },
    drain() {
      unwatch?.()
      for (const session of sessions.keys()) session.end(1001, 'shutting_down', 'server shutting down', retry)
    },
  }
}

async function beforeSession(hooks: readonly SessionHooks[], tenant: string): Promise<() => void> {
  const ends: (() => void)[] = []
  const endAll = (): void => {
    for (const end of ends) end()
  }
  try {
    for (const each of hooks) if (each.beforeSession) ends.push(await each.beforeSession(tenant))
    return endAll
  } catch (error) {
    endAll()
    throw error
  }
}

async function reviewSessions(sessions: Iterable<ServerSession>, { live }: BaseService): Promise<void> {
  const followed = [...sessions].flatMap((session) => {
    const { principal } = session
    if (principal === undefined) return []
    // Skip lists, which check each of their documents themselves.
    const documents = session.followed.filter(({ query }) => query === undefined)
    return documents.map((request) => ({ session, principal, request }))
  })
  await askAll(followed, async ({ session, principal, request }) => {
    const refusal = await live.refusal(principal, request.id, 'session')
    // Only a denial ends the subscription; a policy failure does not.
    if (refusal?.code === 'permission_denied') session.endDocument(request, refusal)
  })
}

/** Counts a session against its tenant's connection limit and watches its credential, from handshake to close. */
interface Slot {
  readonly host: SessionHost
  readonly leave: () => void
}

interface SlotOptions {
  /** Authenticates a client's `Hello` message. Throws `SessionRefusal`. */
  readonly greet: (hello: Hello) => Promise<Principal>
  readonly devices: Devices
  readonly grants: CredentialWatch
  readonly onRevoked: (refusal: SessionRefusal) => void
  /** Schedules the session to end when its token expires. Returns a cancel function. */
  readonly awaitEnd: (principal: Principal) => () => void
  /** Called after a token renewal, which may have reduced the client's permissions. */
  readonly onRenewed: () => void
}

function slotOf(host: Omit<SessionHost, 'admit' | 'renew'>, options: SlotOptions): Slot {
  const { greet, devices, grants, onRevoked, awaitEnd, onRenewed } = options
  let cancelEnd = (): void => {}
  /** Ties the session's lifetime to a credential, replacing the previous one. */
  const hold = (principal: Principal): void => {
    cancelEnd()
    const [release, cancel] = [grants.hold(principal, onRevoked), awaitEnd(principal)]
    cancelEnd = () => {
      release()
      cancel()
    }
  }
  let tab: Tab | undefined
  let hasLeft = false
  return {
    host: {
      async admit(hello) {
        const principal = await greet(hello)
        if (hasLeft) return principal
        tab = await devices.admit(principal)
        if (hasLeft) tab.leave()
        else hold(principal)
        return principal
      },
      async renew(hello, before) {
        const principal = await greet(hello)
        requireSame(before, principal)
        if (hasLeft) return principal
        hold(principal)
        onRenewed()
        return principal
      },
      reserve: (request) => tab && devices.follow(tab, request),
      ...host,
    },
    leave() {
      hasLeft = true
      cancelEnd()
      tab?.leave()
    },
  }
}

/** Rejects a renewal that changes identity, so that one user's pending edits are not sent as another's. */
function requireSame(before: Principal, { tenant, key, subject }: Principal): void {
  if (tenant === before.tenant && key === before.key && subject === before.subject) return
  throw new SessionRefusal('unauthenticated', 'the new credential belongs to another identity: reconnect to use it')
}

const UNKNOWN: Sender = { remoteAddress: undefined, request: () => new Request('http://localhost') }

function sessionHost({ service, limits }: SessionsOptions): Omit<SessionHost, 'admit' | 'renew'> {
  const { lists } = service
  return {
    get storeId() {
      return service.storeId
    },
    ...(lists && { list: (principal, tell) => lists.list(principal()?.tenant ?? '', principal, tell) }),
    async open(principal, request) {
      if (request.query !== undefined) return openList(service, principal, request)
      if (!isUsableText(request.id, limits.documentIdBytesMax) || isDotSegment(request.id)) {
        throw new SessionRefusal(
          'malformed',
          `a document id must be 1 to ${limits.documentIdBytesMax} bytes of printable text, and not "." or ".."`,
        )
      }
      return service.live.open(principal, request)
    },
  }
}

async function openList(
  { collections, search }: BaseService,
  principal: Principal,
  { id, query = '' }: Subscribe,
): Promise<Opened> {
  const request = { prefix: id, query: readListQuery(query) }
  const lists = request.query.search === undefined ? collections : search
  if (lists === undefined) throw new SessionRefusal('malformed', 'this server does not serve such lists')
  return lists.open(principal, request)
}

async function principalOf(
  { tenant, node, credential }: Hello,
  sender: Sender,
  { access, limits, load }: SessionsOptions,
): Promise<Principal> {
  if (load.draining) throw new SessionRefusal('shutting_down', 'server shutting down', { retryAfterMs: 1000 })
  if (!isUsableText(tenant, limits.tenantIdBytesMax) || !isUsableText(node, limits.nodeIdBytesMax)) {
    throw new SessionRefusal('malformed', 'the tenant id and node id must each be 1 to 128 bytes of printable text')
  }
  try {
    const admitted = await access.admit({ tenant, node, key: credential === '' ? undefined : credential }, sender)
    return Object.assign({}, admitted, { node })
  } catch (error) {
    throw error instanceof ServerError ? asSessionRefusal(error) : error
  }
}

/** The retry delay when authentication is temporarily unavailable. */
const RETRY_MS = 1_000

function asSessionRefusal(error: ServerError): Error {
  const { code, message } = error
  switch (code) {
    case 'UNAUTHENTICATED':
      return new SessionRefusal('unauthenticated', message)
    case 'FORBIDDEN':
      return new SessionRefusal('permission_denied', message)
    case 'SHUTTING_DOWN':
      return new SessionRefusal('shutting_down', message, { retryAfterMs: 0 })
    case 'POLICY_UNAVAILABLE':
      return new SessionRefusal('unavailable', message, { retryAfterMs: RETRY_MS })
    default:
      return error
  }
}
