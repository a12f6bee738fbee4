import type { Receipt } from '@joinery/sync'
import { missedTurn } from '@joinery/sync/internal'
import { pino } from 'pino'
import { expect, test } from 'vitest'
import { nodeWrites } from '../src/idempotency/node-writes.ts'
import {
  asRefusal,
  boundedLog,
  HttpError,
  IdempotentWrites,
  defaultHttpLimits as limits,
  type ReceiptStore,
} from '../src/index.ts'

const DAY_MS = 86_400_000
const request = { tenant: 'acme', key: 'k', bodyHash: 'body', credential: undefined }

function setUp(turn?: ReceiptStore['store']['turn']) {
  const state = { nowMs: 1, runs: 0, failsFrom: Number.POSITIVE_INFINITY, stored: 0 }
  const receipts = new Map<string, Receipt>()
  const store: ReceiptStore['store'] = {
    ...(turn && { turn }),
    receipt: async (...name) => receipts.get(name.join()),
    async importReceipts(all) {
      if (state.stored++ >= state.failsFrom) throw new Error('the disk has failed')
      for (const one of all) receipts.set([one.tenant, one.scope, one.key].join(), one)
    },
    purgeReceipts: async (nowMs) =>
      [...receipts].filter(([name, { expiresAtMs = 0 }]) => expiresAtMs <= nowMs && receipts.delete(name)).length,
  }
  const log = boundedLog({ logger: pino({ level: 'silent' }), now: () => 0, limits })
  const options = { store, wallMs: () => state.nowMs, keptMs: DAY_MS, limits, log, asRefusal }
  const write = async () => ({ status: 201, body: { run: ++state.runs, token: 'hidden' }, headers: { ETag: '"1"' } })
  return { state, receipts, options, write, start: () => new IdempotentWrites(options) }
}

test('overlapping requests and those after a restart get the response of one write, for a day', async () => {
  const { state, write, start } = setUp()
  const writes = start()
  const all = await Promise.all([1, 2, 3].map(() => writes.run(request, write)))
  all.push(await start().run(request, write))
  expect(all).toEqual(Array(4).fill({ status: 201, body: { run: 1, token: 'hidden' }, headers: { ETag: '"1"' } }))
  state.nowMs += DAY_MS
  expect((await writes.run(request, write)).body).toMatchObject({ run: 2 })
})

test.each([{ bodyHash: 'other' }, { credential: 'other' }, { caller: 'other' }])(
  'a key is refused with %j',
  async (other) => {
    const { state, write, start } = setUp()
    await start().run(request, write)
    await expect(start().run({ ...request, ...other }, write)).rejects.toMatchObject({ code: 'IDEMPOTENCY_MISMATCH' })
    expect(state.runs).toBe(1)
  },
)

test.each([{ tenant: 'other' }, { subject: 'user:ben' }])('a caller with %j has keys of its own', async (other) => {
  const { write, start } = setUp()
  await start().run(request, write)
  expect((await start().run({ ...request, ...other }, write)).body).toMatchObject({ run: 2 })
})

test.each([
  [new HttpError('BODY_INVALID', 'wrong'), 201],
  [new HttpError('OVERLOADED', 'busy'), 201],
  [new HttpError('STORE_UNAVAILABLE', 'perhaps stored'), 409],
  [new Error('a fault'), 409],
])('after %s, a repetition gets %i', async (error, status) => {
  const { write, start } = setUp()
  await expect(start().run(request, () => Promise.reject(error))).rejects.toBe(error)
  expect((await start().run(request, write).catch(asRefusal)).status).toBe(status)
})

test('a write does not begin without its receipt, and is not repeated if its response was lost', async () => {
  const { state, write, start } = setUp()
  state.failsFrom = 0
  await expect(start().run(request, write)).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
  state.failsFrom = 2
  expect((await start().run(request, write)).status).toBe(201)
  await expect(start().run(request, write)).rejects.toMatchObject({ code: 'IDEMPOTENCY_UNCERTAIN' })
  expect(state.runs).toBe(1)
})

test("on a shared store, another server's request is pending for a minute, and none runs without the lock", async () => {
  let endTurn = (): void => {}
  const { state, write, start } = setUp(async () => endTurn)
  const begun = Promise.withResolvers<void>()
  void start().run(request, () => new Promise(() => begun.resolve()))
  await begun.promise
  await expect(start().run(request, write)).rejects.toMatchObject({ code: 'IDEMPOTENCY_PENDING' })
  state.nowMs += 60_000
  await expect(start().run(request, write)).rejects.toMatchObject({ code: 'IDEMPOTENCY_UNCERTAIN' })
  endTurn = missedTurn
  await expect(start().run({ ...request, key: 'new' }, write)).rejects.toMatchObject({ code: 'OVERLOADED' })
  expect(state.runs).toBe(0)
})

test.each([
  [{ key: 'phone:1' }, { run: 1, incomplete: true }],
  [
    { key: 'phone:1', credential: 'jk_secret' },
    { run: 1, token: 'hidden' },
  ],
  [{ key: '0b9c4f0e-5a52-4c1b-9d57-3c1f6f0b7a11' }, { run: 1, token: 'hidden' }],
])('with %j, a secret is stored only under a key that cannot be guessed', async (sent, body) => {
  const { receipts, write, start } = setUp()
  const run = () => start().run({ ...request, ...sent, secrets: ['token'] }, write)
  expect((await run()).body).toEqual({ run: 1, token: 'hidden' })
  expect((await run()).body).toEqual(body)
  const [receipt] = receipts.values()
  const stored = JSON.stringify(receipt) + Buffer.from(JSON.parse(`${receipt?.answer}`).sealed, 'base64')
  for (const secret of ['hidden', 'jk_secret', sent.key]) expect(stored).not.toContain(secret)
})

test('a large response is stored without the members that do not fit', async () => {
  const { receipts, start } = setUp()
  const write = async () => ({ status: 200, body: { snapshot: 'é'.repeat(10_000), version: 7 } })
  expect((await start().run(request, write)).body).toHaveProperty('snapshot')
  expect((await start().run(request, write)).body).toEqual({ version: 7, incomplete: true })
  expect(JSON.stringify([...receipts]).length).toBeLessThan(1_000)
})

test('a node deletes its expired receipts', async () => {
  const { state, receipts, options, write } = setUp()
  const run = nodeWrites(() => ({ ...options, tenant: 'node' }), options)
  for (const key of ['a', 'b']) await run({ ...request, key }, write)
  state.nowMs += DAY_MS
  await run(request, write)
  expect(receipts.size).toBe(1)
})
