/**
 * Conditional requests (RFC 9110): a write happens only where its conditions hold, and never as if there had been none.
 */
import { beforeEach, describe, expect, test } from 'vitest'
import { type Answer, type TestApp, testApp } from './harness.ts'

let at: TestApp

beforeEach(async () => {
  at = await testApp()
})

const put = (value: unknown, headers = {}, id = 'd'): Promise<Answer> =>
  at.call('PUT', `/v1/docs/${id}`, { headers, body: { type: 'lww', value } })
const tagOf = ({ headers }: Answer): string => headers.get('etag') as string
const value = async (): Promise<unknown> => (await at.call('GET', '/v1/docs/d')).json.value
const outcome = ({ status, json }: Answer): unknown[] => [status, json.code]
const FAILED = [412, 'CONDITION_FAILED']

describe('If-None-Match', () => {
  test('*: creates, and overwrites nothing', async () => {
    const onlyNew = { 'If-None-Match': '*' }
    expect((await put(1, onlyNew)).status).toBe(201)
    expect(outcome(await put(2, onlyNew))).toEqual(FAILED)
    expect(await value()).toBe(1)
    await at.call('DELETE', '/v1/docs/d')
    expect((await put(3, onlyNew)).status, 'what was deleted is not there').toBe(201)
  })

  test('*: of many at once one creates', async () => {
    const answers = await Promise.all([1, 2, 3, 4, 5].map((each) => put(each, { 'If-None-Match': '*' })))
    expect(answers.map(({ status }) => status).toSorted()).toEqual([201, 412, 412, 412, 412])
  })

  test('a tag: refuses a write to that state, and spares a reader what it has', async () => {
    const tag = tagOf(await put(1))
    expect(outcome(await put(2, { 'If-None-Match': `"other", W/${tag}` }))).toEqual(FAILED)
    const known = await at.call('GET', '/v1/docs/d', { headers: { 'If-None-Match': tag } })
    expect([known.status, known.text, tagOf(known)]).toEqual([304, '', tag])
    await put(2)
    const news = await at.call('GET', '/v1/docs/d', { headers: { 'If-None-Match': tag } })
    expect([news.status, news.json.value, tagOf(news) === tag]).toEqual([200, 2, false])
  })
})

describe('If-Match', () => {
  test('holds for the state that was read, whichever write comes', async () => {
    const first = tagOf(await put(1))
    const second = tagOf(await put(2, { 'If-Match': first }))
    expect(tagOf(await at.call('GET', '/v1/docs/d'))).toBe(second)
    const ops = { body: { type: 'lww', ops: [{ set: 3 }] } }
    for (const stale of [first, `W/${second}`, '"x"']) {
      const headers = { 'If-Match': stale }
      expect(outcome(await put(9, headers))).toEqual(FAILED)
      expect(outcome(await at.call('POST', '/v1/docs/d/ops', { ...ops, headers }))).toEqual(FAILED)
      expect(outcome(await at.call('DELETE', '/v1/docs/d', { headers }))).toEqual(FAILED)
      expect(outcome(await at.call('GET', '/v1/docs/d', { headers }))).toEqual(FAILED)
    }
    expect(await value()).toBe(2)
    const third = tagOf(await at.call('POST', '/v1/docs/d/ops', { ...ops, headers: { 'If-Match': second } }))
    expect(await value()).toBe(3)
    expect((await at.call('DELETE', '/v1/docs/d', { headers: { 'If-Match': third } })).status).toBe(200)
  })

  test('*: creates nothing', async () => {
    expect(outcome(await put(1, { 'If-Match': '*' }))).toEqual(FAILED)
    expect((await at.call('GET', '/v1/docs/d')).status).toBe(404)
    await put(1)
    expect((await put(2, { 'If-Match': '*' })).status).toBe(200)
  })

  test('a write that comes again is answered as before, with the same conditions', async () => {
    const tag = tagOf(await put(1))
    const headers = { 'If-Match': tag, 'Idempotency-Key': 'once' }
    const done = await put(2, headers)
    expect(await put(2, headers)).toMatchObject({ status: done.status, json: done.json })
    expect(outcome(await put(2, { 'Idempotency-Key': 'once' }))).toEqual([422, 'IDEMPOTENCY_MISMATCH'])
  })
})

describe('what cannot be kept is refused', () => {
  test.each([
    ['If-Match', 'unquoted', 'version-1'],
    ['If-Match', 'empty', ''],
    ['If-None-Match', 'without a comma', '"a" "b"'],
    ['If-None-Match', 'with * in a list', '*, "a"'],
  ])('%s, %s', async (name, _, sent) => {
    expect(outcome(await put(1, { [name]: sent }))).toEqual([400, 'BODY_INVALID'])
    expect((await at.call('GET', '/v1/docs/d')).status).toBe(404)
  })

  test.each(['If-Unmodified-Since', 'If-Modified-Since', 'If-Range'])('%s of a write is ignored', async (name) => {
    const headers = { [name]: 'Sat, 01 Jan 2000 00:00:00 GMT' }
    expect((await put(1, headers)).status).toBeLessThan(300)
    expect((await at.call('GET', '/v1/docs/d', { headers })).status).toBe(200)
  })
})
