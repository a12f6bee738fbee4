/** An endpoint that streams changes to clients as Server-Sent Events. */

import type { Scheduler } from '@joinery/sync'
import * as z from 'zod'
import { addEndpoint, type Endpoints } from './endpoint.ts'
import { News, type Tell } from './news-stream.ts'

export interface WatchEndpoint {
  readonly path: string
  readonly operationId: string
  /** Describes the events other than `reset`, for the API description. */
  readonly events: string
  /** Starts sending events. Returns a function that stops them. */
  readonly watch: (send: Tell) => () => void
}

export function addWatchEndpoint<Code extends string>(
  to: Endpoints<Code> & { readonly scheduler: Scheduler },
  { path, operationId, events, watch }: WatchEndpoint,
): void {
  const news = new News({ ...to, watch })
  addEndpoint<unknown, undefined, Code>(to, {
    method: 'get',
    path,
    operationId,
    summary: 'Watch for changes',
    description: `Server-Sent Events: ${events} \`reset\` is sent first, and again after missed events: reload all data when it arrives. With the header \`Last-Event-ID\`, the stream continues after that event instead, if this node still has the later ones.`,
    query: z.strictObject({}),
    mediaType: 'text/event-stream',
    answers: { 200: { description: 'Events, until either side closes the stream.', schema: z.string() } },
    refusals: [],
    handle: (input) => news.stream(input),
  })
}
