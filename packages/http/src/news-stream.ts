/** Streams data changes as Server-Sent Events. `reset` is sent first, and again if the reader misses events. */
import type { Scheduler } from '@joinery/sync'
import type { Load } from './context.ts'
import type { EndpointAnswer, EndpointInput } from './endpoint.ts'
import { EVENT_STREAM_HEADERS, eventStream } from './event-stream.ts'
import type { HttpLimits } from './limits.ts'

/** Sends one event with its name and data. */
export type Tell = (event: string, data: object) => void

export interface NewsOptions {
  /** Starts sending events. Returns a function that stops them. */
  readonly watch: (tell: Tell) => () => void
  readonly scheduler: Scheduler
  readonly load: Pick<Load, 'leaving'>
  readonly limits: Pick<HttpLimits, 'streamHeartbeatMs'>
}

export async function newsStream(
  { watch, scheduler, load, limits }: NewsOptions,
  { gone, visit }: Pick<EndpointInput<unknown, unknown>, 'gone' | 'visit'>,
): Promise<EndpointAnswer> {
  const begin = async (take: (frame: string, last: boolean) => void): Promise<() => void> => {
    const tell: Tell = (event, data) => take(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`, false)
    const end = watch(tell)
    tell('reset', {})
    return end
  }
  const body = await eventStream(begin, {
    catchUp: begin,
    scheduler,
    heartbeatMs: limits.streamHeartbeatMs,
    stay: visit.stay,
    ends: [load.leaving, gone],
    hold: () => () => {},
  })
  return { status: 200, body, headers: EVENT_STREAM_HEADERS }
}
