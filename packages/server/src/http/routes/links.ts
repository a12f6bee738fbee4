/**
 * `/v1/sync/frames` carries a sync session over plain HTTP when WebSockets are blocked. POST sends frames, and opens a
 * connection if none is given; GET long-polls for frames; DELETE closes the connection. The connection name goes in a
 * header, never in a URL. This is documented in docs/protocol/sync.md, not in the OpenAPI description.
 */
import { type HttpEnv, mayConnect, originRefusal } from '@joinery/http'
import { Budget } from '@joinery/sync'
import { LINK_HEADER, TURN_HEADER } from '@joinery/transport/http-link'
import type { HttpLinkEnd, HttpLinks } from '@joinery/transport/http-link-server'
import type { Context } from 'hono'
import { ServerError, type ServerErrorCode } from '../../errors.ts'
import { senderOf } from '../caller.ts'
import type { Endpoints } from '../endpoint.ts'
import type { SessionEvents } from '../sessions.ts'

export const LINK_PATH = '/v1/sync/frames'
const FRAMES = 'application/octet-stream'
/** The placeholder tenant charged for requests on connections that have not completed the handshake. */
const NOBODY = ''
/** Tabs share six HTTP/1.1 connections. A device's further polls are short, so as not to block them all. */
const LONG_POLLS_MAX = 4
const SHORT_POLL_MS = 500

type SessionLink = HttpLinkEnd<SessionEvents>

export function addLinkRoutes({ app, load, bodies, options }: Endpoints, links: HttpLinks<SessionEvents>): void {
  /** The number of waiting long polls, by device. */
  const longPolls = new Budget(Infinity, LONG_POLLS_MAX)
  app.use(LINK_PATH, async (c, next) => {
    checkOrigin(c, options)
    await next()
  })
  app.post(LINK_PATH, async (c) => {
    if (c.req.header('content-type') !== FRAMES) throw new ServerError('MEDIA_TYPE', `expected Content-Type ${FRAMES}`)
    const known = c.req.header(LINK_HEADER) === undefined ? undefined : nextOf(c, links, 'brought')
    const tenant = known?.events.tenant ?? NOBODY
    const visit = load.enter(tenant)
    try {
      const source = c.env?.incoming ?? c.req.raw.body
      const body = await bodies.read(source, { tenant, contentLength: c.req.header('content-length') })
      const link = known ?? opened(c, links)
      if (!link.receive(body)) throw new ServerError('BODY_INVALID', 'malformed sync frames; the connection was closed')
      return c.text(link.name, known === undefined ? 201 : 200)
    } finally {
      visit.leave()
    }
  })
  app.get(LINK_PATH, async (c) => {
    const link = nextOf(c, links, 'asked')
    const visit = load.enter(link.events.tenant ?? NOBODY)
    const device = JSON.stringify([link.events.tenant, link.events.node])
    const release = longPolls.take(device, 1)
    const waitMs = Math.min(options.limits.waitMsMax, release ? Infinity : SHORT_POLL_MS)
    try {
      // On shutdown the server ends the session, which also completes this poll.
      const body = await visit.apart(() => link.take(waitMs, c.req.raw.signal))
      return c.body(body, 200, { 'Content-Type': FRAMES })
    } finally {
      release?.()
      visit.leave()
    }
  })
  app.delete(LINK_PATH, (c) => {
    linkOf(c, links).drop()
    return c.body(null, 204)
  })
}

function opened(c: Context<HttpEnv>, links: HttpLinks<SessionEvents>): SessionLink {
  const link = links.open() ?? refuse('OVERLOADED', `the server already has ${links.size} HTTP sync sessions`)
  link.events.sentBy(senderOf(c))
  return link
}

function linkOf(c: Context<HttpEnv>, links: HttpLinks<SessionEvents>): SessionLink {
  const link = links.find(c.req.header(LINK_HEADER) ?? '')
  return link ?? refuse('LINK_UNKNOWN', `${LINK_HEADER} does not identify an open connection`)
}

/** Like `linkOf`, but also checks that the request has the next sequence number for its direction. */
function nextOf(c: Context<HttpEnv>, links: HttpLinks<SessionEvents>, kind: 'asked' | 'brought'): SessionLink {
  const link = linkOf(c, links)
  if (link.isNext(kind, Number(c.req.header(TURN_HEADER)))) return link
  return refuse('LINK_UNKNOWN', `${TURN_HEADER} is out of sequence: a response was lost, so the connection was closed`)
}

function refuse(code: ServerErrorCode, detail: string): never {
  throw new ServerError(code, detail)
}

function checkOrigin(c: Context<HttpEnv>, { allowOrigins, mountPath }: Endpoints['options']): void {
  const origin = c.req.header('origin')
  const forwardedHost = c.req.header('x-forwarded-host')
  if (mayConnect({ origin, host: c.req.header('host') ?? '', forwardedHost, allowOrigins })) return
  throw new ServerError('ORIGIN_FORBIDDEN', originRefusal(origin, mountPath !== undefined))
}
