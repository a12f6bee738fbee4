/** Which server is the home of a document, and the way of changes there. */
import type { Submission, Verdict } from '@joinery/sync'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { EditRoute } from '../../src/peers/edit-route.ts'
import { homeOf } from '../../src/peers/home.ts'
import { decodeMessage, encodeMessage } from '../../src/peers/message.ts'

const names = Array.from({ length: 4_000 }, (_, i) => `document ${i}`)

test('all servers agree on the home of a document, whatever the order in which they know each other', async () => {
  const servers = fc.uniqueArray(fc.string({ minLength: 1 }), { minLength: 1, maxLength: 10 })
  await fc.assert(
    fc.property(servers, fc.string(), (known, document) => {
      expect(homeOf(document, known.toReversed())).toBe(homeOf(document, known))
    }),
  )
})

test('documents are spread over the servers, and one that stops moves only its own', () => {
  const before = names.map((name) => homeOf(name, ['a', 'b', 'c', 'd']))
  for (const server of ['a', 'b', 'c', 'd']) {
    expect(before.filter((home) => home === server).length).toBeGreaterThan(800)
  }
  const after = names.map((name) => homeOf(name, ['a', 'b', 'd']))
  for (const [i, home] of after.entries()) if (before[i] !== 'c') expect(home).toBe(before[i])
})

test('messages are read as they were written, and others are refused', () => {
  const body = Uint8Array.of(1, 2, 3)
  const head = { call: 1, answer: 'ä' }
  expect(decodeMessage(encodeMessage(head, body))).toEqual({ head, body })
  for (const bytes of [[], [0, 0], [0, 0, 0, 9, 123], [255, 255, 255, 255], [0, 0, 0, 1, 49]]) {
    expect(() => decodeMessage(Uint8Array.from(bytes))).toThrow()
  }
})

/** Batches of one author, numbered. A server refuses one whose predecessor it does not know. */
const batch = (number: number): Submission => {
  const payload = Uint8Array.of(number)
  return { principal: { tenant: 't', node: 'n' }, source: batch, type: 'doc', mayRecover: false, payload }
}

test('each batch arrives behind its predecessor, whoever fails and whatever home they choose', async () => {
  const step = fc.record({ home: fc.constantFrom(undefined, 'a', 'b'), fails: fc.boolean(), ms: fc.nat(3) })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 20 }), async (steps) => {
      /** The highest number in the database, which all servers use. */
      let stored = 0
      const store = async ({ payload: [number = 0] }: Submission): Promise<Verdict> => {
        await Promise.resolve()
        expect(number).toBeLessThanOrEqual(stored + 1)
        stored = Math.max(stored, number)
        return { accepted: 1, version: stored }
      }
      const stepOf = ({ payload: [number = 0] }: Submission) => steps[number - 1]!
      /** A server that has stopped answering answers nothing behind that, either. */
      const stopped = new Set<string>()
      const route = new EditRoute({
        store,
        homeFor: (submission) => {
          const { home } = stepOf(submission)
          return home !== undefined && stopped.has(home) ? undefined : home
        },
        async forward(server, submission) {
          const { fails, ms } = stepOf(submission)
          if (fails) stopped.add(server)
          if (stopped.has(server)) {
            for (let turn = 0; turn < ms; turn += 1) await Promise.resolve()
            throw new Error('no answer')
          }
          return store(submission)
        },
      })
      const verdicts = await Promise.all(steps.map((_, i) => route.submit(batch(i + 1))))
      expect(verdicts.every(({ accepted }) => accepted === 1)).toBe(true)
      expect(stored).toBe(steps.length)
    }),
  )
})
