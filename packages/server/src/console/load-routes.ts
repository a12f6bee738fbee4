/** Console routes for the current viewer, server load and refresh events. */
import { EVENT_STREAM_HEADERS, eventStream } from '@joinery/http'
import { documentTypes } from '@joinery/sync'
import * as z from 'zod'
import type { ServersAnswer, ViewerAnswer } from './answers.ts'
import { addConsoleEndpoint, admitted, type ConsoleEndpoints } from './endpoint.ts'
import { wholeNumber } from './parameters.ts'
import { CONSOLE_PATH } from './path.ts'
import type { ServerGroup } from './server-group.ts'

export function addLoadRoutes(to: ConsoleEndpoints, group: ServerGroup): void {
  const { version, options } = to
  addConsoleEndpoint(to, 'GET viewer', {
    query: z.strictObject({}),
    handle: ({ viewer }): ViewerAnswer => ({
      version,
      ...(viewer.tenant !== undefined && { tenant: viewer.tenant }),
      managesKeys: viewer.tenant === undefined && viewer.key !== undefined,
      keysRequired: options.keys.required(),
    }),
  })
  addConsoleEndpoint(to, 'GET load', {
    query: z.strictObject({
      steps: wholeNumber,
      type: z.enum(documentTypes).optional(),
      server: z.string().default(''),
    }),
    handle: ({ query: { server, ...query } }) => group.load(query, server),
  })
  addConsoleEndpoint(to, 'GET servers', {
    query: z.strictObject({}),
    handle: (): ServersAnswer => ({ servers: group.servers }),
  })
  addEvents(to)
}

/** Adds the event stream that prompts the page to refresh. It sends one `reset` only, since the page also polls. */
function addEvents(to: ConsoleEndpoints): void {
  const { app, options, load, grants } = to
  app.get(`${CONSOLE_PATH}/api/events`, async (c) => {
    const { tenant = '', key } = admitted(c, to)
    const visit = load.enter(tenant)
    try {
      const body = await eventStream(
        async (take) => {
          take('event: reset\ndata: {}\n\n', false)
          return () => {}
        },
        {
          catchUp: async () => () => {},
          scheduler: options.service.live.scheduler,
          heartbeatMs: options.limits.streamHeartbeatMs,
          stay: visit.stay,
          ends: [load.leaving, c.req.raw.signal],
          hold: (onEnd) => grants.hold(key, () => onEnd('event: end\ndata: {}\n\n')),
        },
      )
      return c.body(body, 200, EVENT_STREAM_HEADERS)
    } finally {
      visit.leave()
    }
  })
}
