/**
 * Drains the queue one request at a time, with exponential back-off while the server is unreachable.
 *
 * If the server reports an idempotency key as stale, the request may already have been applied and its response lost.
 * The request is therefore renumbered and resent only if this was known to be the first attempt.
 */
import { ClientError, type Problem } from './errors.ts'
import { readOpsAnswer, readReset, readServerTime, readState, readValue } from './http/answers.ts'
import { Refusal, Unavailable } from './http/failure.ts'
import { idProblem } from './http/id-problem.ts'
import { retryWaitMs } from './http/retry-after.ts'
import type { Transport } from './http/transport.ts'
import { leaveBranch } from './outbox/branch.ts'
import type { Outbox } from './outbox/outbox.ts'
import type { Seal } from './outbox/records.ts'
import { nextSeal } from './outbox/seal.ts'
import {
  type Accepted,
  accept,
  moveQueue,
  RESETS,
  refuseSealed,
  refuseUncertain,
  renumber,
  restamp,
  sealedEntries,
  setAside,
} from './outbox/settle.ts'
import { oldestNeeded } from './outbox/since.ts'
import type { DocumentValue } from './types.ts'
import { changed } from './view/changed.ts'
import { isSequenceType } from './view/sequence.ts'

export interface SenderOptions {
  readonly outbox: Outbox
  readonly transport: Transport
  /** Called after every request to report whether the server responded. */
  readonly contact: (online: boolean, error: ClientError | undefined) => void
}

export interface Sender {
  /** Starts sending, unless a back-off delay is in progress. */
  wake(): void
  /** Sends now. Resolves when the queue is empty or an attempt has failed. */
  flush(): Promise<void>
  close(): Promise<void>
}

export function createSender(options: SenderOptions): Sender {
  const { outbox } = options
  let running: Promise<void> | undefined
  let cancelWait: (() => void) | undefined
  let failures = 0
  let closed = false
  // Treat a request prepared by a previous process as sent, because it may have reached the server.
  const sent = { seal: outbox.seal }

  const run = async (): Promise<void> => {
    try {
      while (!closed && (await step(options, sent))) failures = 0
    } catch (error) {
      if (closed) return
      failures += 1
      const reason = error instanceof Unavailable ? error.reason : asClientError(error)
      options.contact(error instanceof Unavailable && error.answered, reason)
      if (reason.code === 'CLIENT_QUEUE_IO') return
      wait(retryWaitMs(failures, error instanceof Unavailable ? error.retryAfterMs : undefined, outbox))
    }
  }

  const wait = (ms: number): void => {
    cancelWait = outbox.host.setTimer(ms, () => {
      cancelWait = undefined
      void begin()
    })
  }

  const begin = (): Promise<void> => {
    cancelWait?.()
    cancelWait = undefined
    running ??= run().finally(() => {
      running = undefined
    })
    return running
  }

  return {
    wake() {
      if (!closed && !cancelWait) void begin()
    },
    async flush() {
      // The current send loop may miss the latest push. Wait for the loop to end, then start another if needed.
      await running
      const isIdle = !cancelWait && outbox.entries.length === 0 && !outbox.seal
      if (!closed && !isIdle) await begin()
    },
    async close() {
      closed = true
      cancelWait?.()
      cancelWait = undefined
      await running
    },
  }
}

/** Sends one request. Returns false if the queue is empty. Throws `Unavailable`, or a queue `ClientError`. */
async function step(options: SenderOptions, sent: { seal: Seal | undefined }): Promise<boolean> {
  const { outbox } = options
  const seal = outbox.seal ?? (await makeSeal(outbox))
  if (!seal) return outbox.entries.length > 0
  const isFirst = sent.seal !== seal
  sent.seal = seal
  try {
    accept(outbox, seal, await exchange(options, seal))
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
    await refused(options, { seal, problem: error.problem, isFirst })
  }
  options.contact(true, undefined)
  await outbox.commit()
  return true
}

async function makeSeal(outbox: Outbox): Promise<Seal | undefined> {
  if (outbox.entries.length === 0) return undefined
  const next = nextSeal(outbox)
  if (next && 'problem' in next) setAside(outbox, next.entry, next.problem)
  else outbox.seal = next
  await outbox.commit()
  return outbox.seal
}

async function exchange({ outbox, transport }: SenderOptions, seal: Seal): Promise<Accepted> {
  // A queue written by an earlier release may contain a prepared request with an invalid document id.
  const problem = idProblem(seal.id)
  if (problem) throw new Refusal(problem)
  const record = outbox.record(seal.id)
  const isKnown = record !== undefined && !record.deleted && (!isSequenceType(record.type) || record.ids)
  const changesFrom = isKnown ? record.base.version : undefined
  const json = await transport.send({ ...seal.request, changesFrom, holdsFrom: oldestNeeded(outbox, seal.id) })
  const since = typeof json.since === 'number' ? json.since : undefined
  switch (seal.request.method) {
    case 'DELETE':
      return { state: readState(json), value: undefined, ids: undefined }
    case 'PUT': {
      const { value, ...state } = readValue(json)
      // A PUT response has no element ids, so fetch them: queued requests may refer to the new elements.
      const now = isSequenceType(state.type) ? await fetchValue(transport, seal.id) : undefined
      if (now?.version === state.version) return { state, value, ids: now.ids, since }
      return { state, value, ids: undefined, later: now, since }
    }
    default: {
      const { snapshot, changes, ids, ops, ...state } = readOpsAnswer(json)
      const isMerged = ops.length > 0 || json.truncated === true
      if (!changes) return { state, value: snapshot, ids, isMerged, since }
      const known = changed(record, changes, state)
      if (known) return { state, ...known, isMerged, since }
      const now = await fetchValue(transport, seal.id)
      return { state: now ?? state, value: now?.value, ids: now?.ids, isMerged: true }
    }
  }
}

/** Fetches the current document. Returns undefined if the server refuses, for example because it was deleted. */
async function fetchValue(transport: Transport, id: string): Promise<DocumentValue | undefined> {
  try {
    return readValue(await transport.send({ method: 'GET', path: `/docs/${encodeURIComponent(id)}?ids=true` }))
  } catch (error) {
    if (error instanceof Refusal) return undefined
    throw error
  }
}

interface Refused {
  readonly seal: Seal
  readonly problem: Problem
  /** True if this process created the request and this was the first attempt to send it. */
  readonly isFirst: boolean
}

async function refused({ outbox, transport }: SenderOptions, { seal, problem, isFirst }: Refused): Promise<void> {
  if (leaveBranch(outbox, seal, problem)) return
  const [entry] = sealedEntries(outbox, seal)
  if (RESETS.has(problem.code) && entry?.kind === 'ops') {
    const now = readReset({ ...problem }, entry.type) ?? (await fetchValue(transport, seal.id))
    if (!now) refuseSealed(outbox, seal, problem)
    else moveQueue(outbox, await withIds(transport, now), problem)
    return
  }
  if (problem.code === 'CLOCK_SKEW') {
    const serverMs = readServerTime({ ...problem })
    if (serverMs !== undefined && restamp(outbox, seal, serverMs)) return
  }
  if (problem.code.startsWith('IDEMPOTENCY_') && seal.upTo <= (outbox.meta.uncertainUpTo ?? 0)) {
    refuseUncertain(outbox, seal, problem)
    return
  }
  // A different body under our key, or a stale key on the first attempt, means that another client is using this node's
  // sequence numbers. This request was never applied, so it is safe to renumber.
  if (problem.code === 'IDEMPOTENCY_MISMATCH' || (problem.code === 'IDEMPOTENCY_STALE' && isFirst)) {
    const highest = typeof problem.highest === 'number' ? problem.highest : outbox.host.nowMs()
    renumber(outbox, highest)
    return
  }
  if (problem.code === 'IDEMPOTENCY_STALE') refuseUncertain(outbox, seal, problem)
  else refuseSealed(outbox, seal, problem)
}

async function withIds(transport: Transport, now: DocumentValue): Promise<DocumentValue> {
  if (!isSequenceType(now.type) || now.ids) return now
  return (await fetchValue(transport, now.id)) ?? now
}

function asClientError(error: unknown): ClientError {
  if (error instanceof ClientError) return error
  return new ClientError('CLIENT_OFFLINE', error instanceof Error ? error.message : String(error), { cause: error })
}
