/**
 * What becomes of events that a receiver refuses: a sender with a receiver that does as it likes, without connections.
 */
import { memoryStore } from '@joinery/storage/memory'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Delivery } from '../../src/features/webhooks/courier.ts'
import { webhookLimits } from '../../src/features/webhooks/limits.ts'
import { WebhookSender } from '../../src/features/webhooks/sender.ts'
import type { StoredWebhook, WebhookPlace } from '../../src/features/webhooks/webhook-book.ts'

const webhook: StoredWebhook = { id: 'wh', tenant: 'acme', url: '', createdAt: '', secret: '', after: 0 }
const DAY_MS = 24 * 3_600_000
const ok = { status: 204 }
const never = (): Promise<Delivery> => new Promise(() => {})
const refusal = { status: 500, reason: 'no' }

interface Sent {
  readonly document: string
  readonly version: number
}

/** @param answer what the receiver says to an event */
async function startSender(
  answer: (sent: Sent) => Delivery | Promise<Delivery>,
  limits: Partial<typeof webhookLimits> = {},
) {
  const store = memoryStore()
  const accepted: Sent[] = []
  const tried: string[] = []
  const warnings: string[] = []
  const versions = new Map<string, number>()
  let place: WebhookPlace = { position: 0 }
  let nowMs = Date.parse('2030-01-01')
  const begin = (): WebhookSender =>
    new WebhookSender(webhook, {
      store,
      book: {
        placeOf: async () => place,
        setPlace: async (_, next) => {
          place = structuredClone(next)
        },
      },
      courier: {
        async deliver({ body }, signal) {
          const { data } = JSON.parse(body) as { data: Sent }
          tried.push(data.document)
          const given = await new Promise<Delivery>((resolve) => {
            const cut = (): void => resolve({ reason: 'cut off' })
            signal?.addEventListener('abort', cut)
            void Promise.resolve(answer(data))
              .then(resolve)
              .then(() => signal?.removeEventListener('abort', cut))
          })
          if (given.reason === undefined) accepted.push({ document: data.document, version: data.version })
          return given
        },
        close() {},
      },
      limits: { ...webhookLimits, ...limits },
      nowMs: () => nowMs,
      onWarning: (message) => warnings.push(message),
    })
  let sender = begin()
  return {
    accepted,
    tried,
    warnings,
    versions,
    get place() {
      return place
    },
    get sender() {
      return sender
    },
    async write(id: string, type = 'change'): Promise<void> {
      const before = versions.get(id) ?? 0
      const attributes = JSON.stringify({ node: 'n', time: new Date(nowMs).toISOString(), op: { type } })
      const head = JSON.stringify({ type: 'lww', base: 0 })
      await store.commit({
        key: { tenant: 'acme', id },
        expectedVersion: before,
        kind: before === 0 ? 'begin' : 'append',
        incarnation: 'i',
        ...(before === 0 && { attributes: head }),
        entries: [{ change: new Uint8Array(1), attributes }],
      })
      versions.set(id, before + 1)
      sender.wake()
    },
    replay(after?: number): void {
      sender.update({ ...webhook, replay: { id: `${after}`, ...(after !== undefined && { after }) } })
    },
    pass(ms: number): void {
      nowMs += ms
      sender.wake()
    },
    async restart(): Promise<void> {
      await sender.cut()
      sender = begin()
    },
  }
}

const lastOf = (accepted: readonly Sent[]): Record<string, number> =>
  Object.fromEntries(accepted.map(({ document, version }) => [document, version]))

test('whatever is refused, every document arrives in order and with its last version', async () => {
  const step = fc.oneof(fc.constantFrom('a', 'b', 'c', 'd'), fc.constantFrom('pass' as const, 'restart' as const))
  const response = fc.tuple(fc.constantFrom<Delivery>(ok, ok, refusal, { ...refusal, status: 429 }), fc.nat(20))
  await fc.assert(
    fc.property(
      fc.array(step, { maxLength: 40 }),
      fc.iterator(response, { minLength: Number.POSITIVE_INFINITY }),
      async (steps, answers) => {
        let isBack = false
        const answer = async (): Promise<Delivery> => {
          const {
            value: [given, turns],
          } = answers.next()
          // Responses overtake each other, and new changes.
          for (let turn = 0; turn < turns * 10; turn += 1) await Promise.resolve()
          return isBack ? ok : given
        }
        const at = await startSender(answer, { refusedDocumentsMax: 2, webhookEntriesMax: 3 })
        for (const each of steps) {
          if (each === 'pass') at.pass(1_500)
          else if (each === 'restart') await at.restart()
          else await at.write(each)
        }
        isBack = true
        const expected = Object.fromEntries(at.versions)
        const later = (): Record<string, number> => {
          at.pass(webhookLimits.redeliveryMsMax)
          return lastOf(at.accepted)
        }
        await expect.poll(later, { interval: 1 }).toEqual(expected)
        await at.sender.stop()
        for (const id of at.versions.keys()) {
          const versions = at.accepted.filter(({ document }) => document === id).map(({ version }) => version)
          // After a restart, some may come again.
          if (!steps.includes('restart')) expect(versions).toEqual([...new Set(versions)].toSorted((a, b) => a - b))
        }
      },
    ),
    { numRuns: process.env.JOINERY_SOAK === '1' ? 2_000 : 40 },
  )
})

test('the server gives up on a document after days, until that has another change', async () => {
  let isMended = false
  const at = await startSender(({ document }) => (document === 'bad' && !isMended ? refusal : { status: 204 }))
  await at.write('bad')
  await expect.poll(() => at.place.refused).toMatchObject([{ attempts: 1, nextMs: expect.any(Number) }])
  expect(at.sender.oldestMs).toBe(Date.parse('2030-01-01'))
  at.pass(DAY_MS)
  await at.write('good')
  await expect.poll(() => lastOf(at.accepted)).toEqual({ good: 1 })
  at.pass(4 * DAY_MS)
  await expect.poll(() => at.place.refused).toEqual([expect.not.objectContaining({ nextMs: expect.anything() })])
  // Nobody has to be called any more.
  expect([at.sender.oldestMs, at.sender.isDisabled]).toEqual([undefined, false])
  isMended = true
  await at.write('bad')
  await expect
    .poll(() => at.accepted.filter(({ document }) => document === 'bad'))
    .toMatchObject([{ version: 1 }, { version: 2 }])
  await at.sender.stop()
})

test('a receiver that is back gets everything at once, and does not have to wait for the pauses to end', async () => {
  let isAway = true
  const at = await startSender(() => (isAway ? refusal : { status: 204 }), { redeliveryMsMin: 600_000 })
  await at.write('a')
  await expect.poll(() => at.place.refused).toHaveLength(1)
  at.pass(1)
  await at.write('b')
  await expect.poll(() => at.place.refused).toHaveLength(2)
  isAway = false
  await at.write('c')
  await expect.poll(() => lastOf(at.accepted)).toEqual({ a: 1, b: 1, c: 1 })
  await at.sender.stop()
})

test('a refused event that follows an accepted one has its own five days', async () => {
  let acceptedMax = 0
  const at = await startSender(({ version }) => (version <= acceptedMax ? { status: 204 } : refusal))
  await at.write('a')
  await expect.poll(() => at.place.refused).toMatchObject([{ attempts: 1 }])
  await at.write('a')
  await expect.poll(() => at.place.refused?.[0]?.events).toHaveLength(2)
  acceptedMax = 1
  at.pass(6 * DAY_MS)
  await expect.poll(() => at.place.refused?.[0]?.events).toHaveLength(1)
  expect(at.place.refused).toMatchObject([{ attempts: 1, nextMs: expect.any(Number) }])
  expect(lastOf(at.accepted)).toEqual({ a: 1 })
  expect(at.sender.isDisabled).toBe(false)
  await at.sender.stop()
})

test('a replay brings accepted events again, also before refused ones of their document', async () => {
  let acceptedMax = 1
  const at = await startSender(({ version }) => (version <= acceptedMax ? { status: 204 } : refusal))
  await at.write('a')
  await expect.poll(() => lastOf(at.accepted)).toEqual({ a: 1 })
  await at.write('a')
  await expect.poll(() => at.place.refused).toHaveLength(1)
  at.accepted.length = 0
  acceptedMax = 2
  at.replay(0)
  await expect.poll(() => at.accepted.map(({ version }) => version)).toEqual([1, 2])
  await at.sender.stop()
})

test('a request that hangs holds up no other document, and a restart does not skip its event', async () => {
  let hangs = true
  const at = await startSender(({ document }) => (document === 'slow' && hangs ? never() : ok))
  for (const id of ['slow', 'a', 'slow', 'b']) await at.write(id)
  await expect.poll(() => lastOf(at.accepted)).toEqual({ a: 1, b: 1 })
  expect(at.tried.filter((id) => id === 'slow')).toHaveLength(1)
  hangs = false
  await at.restart()
  await expect.poll(() => lastOf(at.accepted)).toEqual({ a: 1, b: 1, slow: 2 })
  await at.sender.stop()
})

test('retries that hang leave room for new events', async () => {
  let answer: () => Delivery | Promise<Delivery> = () => refusal
  const at = await startSender(({ document }) => (document === 'new' ? ok : answer()))
  for (let i = 0; i < 12; i += 1) await at.write(`slow-${i}`)
  await expect.poll(() => at.place.refused).toHaveLength(12)
  answer = never
  at.pass(1_000)
  await expect.poll(() => at.tried.length).toBeGreaterThan(12)
  await at.write('new')
  await expect.poll(() => lastOf(at.accepted)).toEqual({ new: 1 })
  await at.sender.cut()
})

test.each([
  [{ status: 429, retryAfterMs: 60_000 }, 59_000, 1_000],
  [{ status: 503, retryAfterMs: 60_000 }, 59_000, 1_000],
  [{ status: 429, retryAfterMs: 30 * DAY_MS }, 3_599_000, 1_000],
  [{ status: 429 }, 499, 501],
])('%j pauses the whole webhook, also across a restart', async (busy, pausedMs, restMs) => {
  const at = await startSender(() => (at.tried.length === 1 ? { ...busy, reason: 'busy' } : ok))
  await at.write('a')
  await expect.poll(() => at.place.pausedUntilMs).toBeDefined()
  await at.restart()
  at.pass(pausedMs)
  await at.write('b')
  // The event was read.
  await expect.poll(() => at.sender.oldestMs).toBeDefined()
  await new Promise((resolve) => setImmediate(resolve))
  expect(at.tried).toEqual(['a'])
  at.pass(restMs)
  await expect.poll(() => lastOf(at.accepted)).toEqual({ a: 1, b: 1 })
  await at.sender.stop()
})

test('Retry-After with another status delays only its document', async () => {
  const at = await startSender(({ document }) => (document === 'a' ? { ...refusal, retryAfterMs: 60_000 } : ok))
  await at.write('a')
  await expect.poll(() => at.place.refused).toHaveLength(1)
  at.pass(30_000)
  await at.write('b')
  await expect.poll(() => at.place.acceptedMs).toBeDefined()
  await at.sender.stop()
  expect(at.tried).toEqual(['a', 'b'])
})

test('errors of a gateway reduce the number of requests in flight', async () => {
  const at = await startSender(({ document }) => (document.startsWith('bad') ? { ...refusal, status: 502 } : never()))
  for (const id of ['bad-1', 'bad-2', 'bad-3']) await at.write(id)
  await expect.poll(() => at.place.refused).toHaveLength(3)
  for (const id of ['a', 'b', 'c', 'd']) await at.write(id)
  await expect.poll(() => at.tried.slice(3)).toEqual(['a', 'b'])
  await at.sender.cut()
  expect(at.tried).toHaveLength(5)
})

test('410 disables the webhook at once, and a replay sends what it has missed', async () => {
  const at = await startSender(() => (at.tried.length === 1 ? { ...refusal, status: 410 } : ok))
  await at.write('a')
  await expect.poll(() => at.place.disabledAt).toBeDefined()
  expect(at.warnings).toEqual([expect.stringContaining('wh of tenant "acme" is disabled')])
  at.pass(DAY_MS)
  await at.write('b')
  await new Promise((resolve) => setImmediate(resolve))
  expect(at.tried).toEqual(['a'])
  at.replay()
  await expect.poll(() => lastOf(at.accepted)).toEqual({ a: 1, b: 1 })
  await at.sender.stop()
})

test('a full queue keeps the refused event and the last event of each type', async () => {
  const at = await startSender(() => refusal, { refusedEventsMax: 4 })
  await at.write('a')
  await expect.poll(() => at.place.refused).toHaveLength(1)
  for (const type of ['change', ...Array.from({ length: 9 }, () => 'access')]) await at.write('a', type)
  const queued = () => at.place.refused?.[0]?.events.map(({ kind, version }) => `${kind} ${version}`)
  await expect
    .poll(queued)
    .toEqual(['document.created 1', 'document.updated 2', 'document.access 10', 'document.access 11'])
  await at.sender.stop()
})

test('giving up on a document, and dropping it from a full list, are reported', async () => {
  const at = await startSender(({ document }) => (document === 'good' ? ok : refusal), { refusedDocumentsMax: 2 })
  for (const id of ['a', 'b', 'c']) {
    await at.write(id)
    await expect.poll(() => at.place.refused?.at(-1)?.events[0]?.document).toBe(id)
    at.pass(1)
    // The list is not full, because the earlier documents were given up on.
    await at.write('good')
    await expect.poll(() => lastOf(at.accepted).good).toBe(at.versions.get('good'))
    at.pass(5 * DAY_MS)
    await expect.poll(() => at.warnings.join()).toContain(`given up on the events of document "${id}"`)
  }
  expect(at.warnings.at(-1)).toContain('no longer lists document "a" as refused; replay since 2030-01-01T00:00:00.000Z')
  await at.sender.stop()
})
