/**
 * Forwards HTTP writes to the server responsible for the document. Unlike CRDT changes, HTTP writes cannot be
 * deduplicated by content, so each has an idempotency key. If the peer does not respond, the write is performed locally
 * with the same key, and the stored receipt prevents a duplicate.
 */
import type { JsonValue } from '@joinery/core'
import type { DocumentKey } from '@joinery/sync'
import { asServerError } from '../as-server-error.ts'
import { conditionsIn, preconditionOf } from '../entity-tag.ts'
import { refusalOf } from '../refusals.ts'
import type { Caller, DocumentState, Idempotency, Precondition } from '../types.ts'
import type { WriteAnswer, WriteCall, WriteName } from './write-call.ts'

/** How long the receipt for a server-generated idempotency key is kept. Longer than any retry takes. */
const MADE_UP_MS = 60_000

interface AnyRequest {
  readonly idempotency?: Idempotency | undefined
  readonly precondition?: Precondition | undefined
  readonly prepare?: unknown
}

type Write<Request, Answer> = (caller: Caller, id: string, request: Request) => Promise<Answer>

export interface ForwardedWritesOptions {
  readonly homeOf: (tenant: string, id: string) => string | undefined
  /** Sends a write to another server. Rejects if that server fails to process it. */
  readonly ask: (server: string, call: WriteCall) => Promise<unknown>
  /** Brings this server's copy of the document, if it has one, up to the given version. */
  readonly reach: (key: DocumentKey, version: number) => Promise<void>
  /** Returns a new random idempotency key. */
  readonly newKey: () => string
}

/** Wraps a write function so that it runs on whichever server is responsible for the document. */
export function forwarded<Request extends AnyRequest, Answer extends DocumentState>(
  kind: WriteName,
  write: Write<Request, Answer>,
  { homeOf, ask, reach, newKey }: ForwardedWritesOptions,
): Write<Request, Answer> {
  return async (caller, id, request) => {
    const { precondition, ...plain } = request
    const conditions = precondition && conditionsIn(precondition)
    const home = homeOf(caller.tenant, id)
    const hasCode = request.prepare !== undefined || (precondition !== undefined && conditions === undefined)
    if (home === undefined || hasCode) return write(caller, id, request)
    const idempotency = request.idempotency ?? { key: newKey(), bodyHash: '', keptMs: MADE_UP_MS }
    const call = { kind, id, caller, conditions, request: { ...plain, idempotency } } as unknown as WriteCall
    let answer: WriteAnswer
    try {
      answer = (await ask(home, call)) as WriteAnswer
    } catch {
      // `ask` has logged the failure. The write is stored here, and its idempotency key prevents a second copy.
      return write(caller, id, { ...request, idempotency })
    }
    if ('refused' in answer) {
      const { code, message, extra } = answer.refused
      throw refusalOf(code, message, { extra })
    }
    const done = answer.done as unknown as Answer
    await reach({ tenant: caller.tenant, id }, done.version)
    return done
  }
}

type Writes = {
  readonly [Name in WriteName]: Write<Extract<WriteCall, { kind: Name }>['request'] & AnyRequest, unknown>
}

/** Performs a write forwarded by another server. Rejects if the sender should perform it instead. */
export async function carryOut(
  writes: Writes,
  { kind, id, caller, request, conditions }: WriteCall,
): Promise<WriteAnswer> {
  const write = writes[kind] as Write<AnyRequest, JsonValue>
  try {
    return { done: await write.call(writes, caller, id, { ...request, precondition: preconditionOf(conditions) }) }
  } catch (error) {
    const { status, code, message, extra } = asServerError(error)
    if (status >= 500) throw error
    return { refused: { code, message, extra } }
  }
}
