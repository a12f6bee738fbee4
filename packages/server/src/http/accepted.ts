/**
 * Parses `Accept` parameters, which select response formats, take holds and name the user a request is for. They
 * are carried in `Accept` because browsers may send that header to any origin.
 */

import { batches } from '@joinery/core/internal'
import { eachId } from '../documents/ids.ts'
import { yieldToEventLoop } from '../documents/yield-to-event-loop.ts'
import { ServerError } from '../errors.ts'
import { percentDecoded } from '../percent-decoded.ts'
import type { IdRun, QueueOptions } from '../types.ts'

export interface Accepted {
  /** `ids=runs`: the caller accepts ids as runs, each a first id and a count. */
  readonly idRuns: boolean
  /** `changes=VERSION`: the caller has that version's value and needs only the changes since then. */
  readonly changesFrom: number | undefined
  /** `hold=VERSION` and `now=MS`. They differ between attempts, so they cannot be in the body of a repeated request. */
  readonly queue: QueueOptions
}

export function acceptedBy(accept = ''): Accepted {
  const parameters = accept.split(/[;,]/).map((part) => part.trim())
  const numberOf = (name: string): number | undefined => {
    const digits = parameters.map((part) => /^(\w+)=(\d{1,15})$/.exec(part)).find((found) => found?.[1] === name)?.[2]
    return digits === undefined ? undefined : Number(digits)
  }
  const queue = { holdsFrom: numberOf('hold'), sentAtMs: numberOf('now') }
  return { idRuns: parameters.includes('ids=runs'), changesFrom: numberOf('changes'), queue }
}

/** Throws `UNAUTHENTICATED` if the percent-encoded `by=SUBJECT` parameter differs from the signed-in subject. */
export function requireSender(accept = '', subject: string | undefined): void {
  const by = /;\s*by=([^;,\s]+)/.exec(accept)?.[1]
  // Ordinary API keys have no subject to compare.
  if (by === undefined || !subject || percentDecoded(by) === subject) return
  throw new ServerError('UNAUTHENTICATED', `${subject} is signed in, but this request is for another user`)
}

/** The number of ids serialized before yielding to the event loop. */
const PORTION = 10_000

/** Replaces `idRuns` in a response with individual `ids`. Large responses are streamed. */
export function withEachId<B extends object>(body: B): B | ReadableStream<Uint8Array> {
  const { idRuns, ...rest } = body as { readonly idRuns?: readonly IdRun[] }
  if (idRuns === undefined) return body
  const portions = batches(eachId(idRuns), PORTION)
  const first = portions.next().value ?? []
  const second = portions.next()
  if (second.done) return { ...rest, ids: first } as unknown as B
  return written(`${JSON.stringify(rest).slice(0, -1)},"ids":`, [first, second.value], portions)
}

function written(
  head: string,
  begun: readonly (readonly string[])[],
  rest: Iterator<readonly string[], undefined>,
): ReadableStream<Uint8Array> {
  const waiting = [...begun]
  let before = `${head}[`
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      await yieldToEventLoop()
      const portion = waiting.shift() ?? rest.next().value
      const text = portion === undefined ? ']}' : before + JSON.stringify(portion).slice(1, -1)
      before = ','
      controller.enqueue(Buffer.from(text))
      if (portion === undefined) controller.close()
    },
  })
}
