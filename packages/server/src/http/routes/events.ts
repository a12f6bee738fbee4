/** Streams a document's value and changes as Server-Sent Events. Use `fetch`, which can send the required headers. */

import { EVENT_STREAM_HEADERS, eventStream } from '@joinery/http'
import type { RefusalCode } from '@joinery/sync'
import * as z from 'zod'
import { stateName } from '../../entity-tag.ts'
import type { Since, ValueEvent } from '../../types.ts'
import { noQuery } from '../schemas/requests.ts'
import type { DocumentRoutes } from './document-routes.ts'

export function addEventRoutes(to: DocumentRoutes): void {
  const { limits, scheduler } = to
  to.add({
    method: 'get',
    path: '/v1/docs/{docID}/events',
    operationId: 'followDocument',
    summary: 'Follow the value of a document',
    description:
      'Server-Sent Events: `snapshot` with the document, then `patch` with JSON Patch (RFC 6902) for what changed, and `end` with a code when the document is deleted or access is lost. Send `Last-Event-ID` to resume an earlier stream.',
    query: noQuery,
    mediaType: 'text/event-stream',
    answers: { 200: { description: 'Events, until either side closes the stream.', schema: z.string() } },
    refusals: ['DOCUMENT_ENCRYPTED', 'NOT_FOUND', 'GONE'],
    async handle({ caller, document, lastEventId, gone, visit }, service) {
      const since = lastEventId === undefined ? undefined : sinceOf(lastEventId)
      const watchFrom = (from: Since | undefined) => (send: (frame: string, isLast: boolean) => void) =>
        service.watch(caller, document, { since: from, onEvent: (event) => send(frameOf(event), event.kind === 'end') })
      const body = await eventStream(watchFrom(since), {
        // If a slow client falls behind, resend the whole value once it has read its backlog.
        catchUp: watchFrom(undefined),
        scheduler,
        heartbeatMs: limits.streamHeartbeatMs,
        stay: visit.stay,
        ends: [to.load.leaving, gone],
        hold: (onEnd) => to.hold({ caller, document, end: (code) => onEnd(endOf(code)) }),
      })
      return { status: 200, body, headers: EVENT_STREAM_HEADERS }
    },
  })
}

function frameOf(event: ValueEvent): string {
  if (event.kind === 'end') return endOf(event.code)
  const { value } = event
  const { storeId, incarnation, version } = value
  const data = event.kind === 'snapshot' ? value : { storeId, incarnation, version, patch: event.patch }
  return `id: ${stateName(value)}\nevent: ${event.kind}\ndata: ${JSON.stringify(data)}\n\n`
}

function endOf(code: RefusalCode): string {
  return `event: end\ndata: ${JSON.stringify({ code })}\n\n`
}

/** Parses `Last-Event-ID`. Returns undefined for an invalid id, so that the stream starts with the full value. */
function sinceOf(id: string): Since | undefined {
  try {
    const [storeId, incarnation, version, ...more] = id.split('/').map(decodeURIComponent)
    if (more.length > 0 || !/^\d{1,15}$/.test(version ?? '')) return undefined
    return { storeId, incarnation, version: Number(version) }
  } catch {
    // Treat a malformed id like an unknown one.
    return undefined
  }
}
