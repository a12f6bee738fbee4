/** How long a server waits for the answer of another one, and for changes that it should send. */
import { expect, test } from 'vitest'
import { TestTime } from '../../../sync/test/session/host.ts'
import { Calls } from '../../src/peers/calls.ts'
import { LateNews } from '../../src/peers/late-news.ts'
import { peerLimits } from '../../src/peers/limits.ts'

const { answerMsMax, busyMsMax, newsMsMax } = peerLimits

function calling() {
  const time = new TestTime()
  const late: string[] = []
  const calls = new Calls({ scheduler: time, limits: peerLimits, onLate: (server) => late.push(server) })
  let outcome = 'waiting'
  const begin = (isSent = true): void => {
    calls
      .begin('b', () => isSent)
      .then(
        () => {
          outcome = 'answered'
        },
        (error: Error) => {
          outcome = error.message
        },
      )
  }
  /** Time passes, and the other server sends something every so many milliseconds. */
  const pass = async (ms: number, heardEveryMs = Number.POSITIVE_INFINITY): Promise<string> => {
    for (let passed = 0; passed < ms; passed += 50) {
      time.pass(50)
      if (passed % heardEveryMs === 0 && passed > 0) calls.heard('b')
      await Promise.resolve()
    }
    await Promise.resolve()
    return outcome
  }
  return { calls, late, begin, pass }
}

test('a server that sends nothing is given up', async () => {
  const { late, begin, pass } = calling()
  begin()
  expect(await pass(answerMsMax - 50)).toBe('waiting')
  expect(await pass(100)).toContain('in time')
  expect(late).toEqual(['b'])
})

test('one that is busy has more time, and not for ever', async () => {
  const { late, begin, pass } = calling()
  begin()
  expect(await pass(busyMsMax - 100, 200)).toBe('waiting')
  expect(await pass(answerMsMax + 200, 200)).toContain('in time')
  expect(late).toEqual(['b'])
})

test('one that has answered slowly before may be silent for longer', async () => {
  const { calls, late, begin, pass } = calling()
  const usualMs = answerMsMax - 100
  for (let call = 1; call <= 30; call += 1) {
    begin()
    await pass(usualMs)
    calls.answered(call, undefined)
  }
  begin()
  await pass(2 * answerMsMax)
  expect(late).toEqual([])
  await pass(4 * usualMs)
  expect(late).toEqual(['b'])
})

test('calls end with the connection, and at once if they are too long', async () => {
  const { calls, late, begin, pass } = calling()
  begin()
  calls.lost('b')
  expect(await pass(0)).toContain('was closed')
  begin(false)
  expect(await pass(0)).toContain('too long')
  expect(late).toEqual([])
})

test('changes that should arrive are read from the store once, when they have not', () => {
  const time = new TestTime()
  const read: unknown[] = []
  const news = new LateNews({ scheduler: time, newsMsMax, reach: ({ id }, version) => read.push([id, version]) })
  for (const version of [1, 2, 3]) news.expect({ tenant: 'acme', id: 'plan' }, version)
  time.pass(newsMsMax)
  expect(read).toEqual([])
  time.pass(newsMsMax)
  expect(read).toEqual([['plan', 3]])
  time.pass(10 * newsMsMax)
  expect(read).toHaveLength(1)
})

test('they are read at once if nothing more can arrive', () => {
  const read: unknown[] = []
  const time = new TestTime()
  const news = new LateNews({ scheduler: time, newsMsMax, reach: ({ id }, version) => read.push([id, version]) })
  news.expect({ tenant: 'acme', id: 'plan' }, 1)
  time.pass(newsMsMax)
  news.expect({ tenant: 'acme', id: 'list' }, 2)
  news.readNow()
  expect(read).toEqual([
    ['plan', 1],
    ['list', 2],
  ])
  time.pass(10 * newsMsMax)
  expect(read).toHaveLength(2)
})
