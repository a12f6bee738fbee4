/** The routes that `joinery` commands use to administer a tenant's Durable Object. */
import { shownFailure } from '@joinery/http'
import type { DamagedRecord, FileStore, OnDamaged } from '@joinery/sync'
import { type Calls, deletionCalls, readCalls, servingCalls } from './calls.ts'
import type { AdminHost } from './host.ts'
import { adminLimits } from './limits.ts'
import { claim, restoreCalls } from './restore.ts'
import {
  ADMIN_TYPE,
  type AdminCall,
  type AdminFailure,
  type AdminOutcome,
  decodeAdminMessages,
  encodeAdminMessage,
  RESTORE_HEADER,
} from './wire.ts'

export type { AdminHost }

/** Handles a request whose admin key has been checked. `path` is the part after `/admin`. */
export async function handleAdmin(request: Request, path: string, host: AdminHost): Promise<Response> {
  const { method, headers } = request
  if (method !== 'POST' || (path !== '/calls' && path !== '/pieces')) return refusal(404, 'there is no such route')
  if (headers.get('content-type') !== ADMIN_TYPE)
    return refusal(415, 'the command and the Worker have incompatible versions of joinery')
  if (!(Number(headers.get('content-length') ?? Number.NaN) <= adminLimits.requestBytesMax))
    return refusal(413, `expected a Content-Length of at most ${adminLimits.requestBytesMax}`)
  try {
    const messages = decodeAdminMessages(await request.arrayBuffer())
    if (path === '/pieces') return respond(pieces(host.files, String(messages[0])))
    return respond((await runBatch(messages as AdminCall[], headers.get(RESTORE_HEADER), host)).values())
  } catch (error) {
    return respond([encodeAdminMessage(failureOf(error, host))].values(), 400)
  }
}

const refusal = (status: number, detail: string): Response => Response.json({ detail }, { status })

function respond(messages: Iterator<Uint8Array> | AsyncIterator<Uint8Array>, status = 200): Response {
  const body = new ReadableStream<Uint8Array>({
    async pull(controller) {
      const next = await messages.next()
      if (next.done) controller.close()
      else controller.enqueue(next.value)
    },
  })
  return new Response(body, { status, headers: { 'content-type': ADMIN_TYPE } })
}

/** Lists a folder. The final null tells a complete listing from one that was cut off. */
async function* pieces(files: FileStore | undefined, folder: string): AsyncGenerator<Uint8Array> {
  for await (const piece of files?.list(folder) ?? []) yield encodeAdminMessage(piece)
  yield encodeAdminMessage(null)
}

async function runBatch(batch: readonly AdminCall[], run: string | null, host: AdminHost): Promise<Uint8Array[]> {
  if (batch[0]?.name === 'deleteStep') return runCalls(batch, host, () => deletionCalls(host))
  if (run === null) {
    const backend = await host.running()
    return runCalls(batch, host, (onDamaged) => servingCalls(backend, host, onDamaged))
  }
  if (batch[0]?.name === 'describe') await claim(run, host)
  return host.stopped((store) =>
    runCalls(batch, host, (onDamaged) => ({ ...readCalls(store, host, onDamaged), ...restoreCalls(store, host, run) })),
  )
}

/** Runs calls in order until the response is full. The command sends the remaining ones again. */
async function runCalls(
  batch: readonly AdminCall[],
  host: AdminHost,
  callsFor: (onDamaged: OnDamaged) => Calls,
): Promise<Uint8Array[]> {
  const outcomes: Promise<Uint8Array>[] = []
  let bytes = 0
  for (const call of batch.slice(0, adminLimits.batchCallsMax)) {
    const damaged: DamagedRecord[] = []
    const calls = callsFor(({ record }) => damaged.push(record))
    const outcome = runCall(call, calls).then(
      (result) => encodeAdminMessage({ result, damaged } satisfies AdminOutcome),
      (error: unknown) => encodeAdminMessage({ failure: failureOf(error, host) } satisfies AdminOutcome),
    )
    outcomes.push(outcome)
    // Imports have no result, and run concurrently so that they share a flush.
    if (call.name !== 'importDocument') bytes += (await outcome).length
    if (bytes >= adminLimits.batchBytesMax) break
  }
  return Promise.all(outcomes)
}

async function runCall({ name, args }: AdminCall, calls: Calls): Promise<unknown> {
  if (!Object.hasOwn(calls, name)) throw new RangeError(`${name} is not available on this Durable Object`)
  // JSON turns an undefined argument into null.
  return calls[name]!(...(args.map((each) => each ?? undefined) as never[]))
}

function failureOf(error: unknown, { logger }: AdminHost): AdminFailure {
  logger.warn({ failure: shownFailure(error) }, 'an administration request failed')
  const { name, message, code, record }: AdminFailure = error instanceof Error ? error : new Error(String(error))
  return { name, message, code, record }
}
