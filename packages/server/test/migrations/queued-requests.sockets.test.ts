/** Requests that a back end queued under 0.4.0 arrive after the upgrade. */
import { expect, test } from 'vitest'
import { startPeople } from '../live/people.ts'

test('a request with `format` and `strict` is stored, and only once', async () => {
  const { call } = await startPeople()
  const value = { title: { type: 'text', value: 'Plan' } }
  expect((await call('backend', 'PUT', 'docs/plan', { type: 'doc', format: 2, value })).status).toBe(201)
  const ops = [{ path: ['title'], of: 'text', type: 'insert', index: 4, text: ' A', strict: true }]
  const send = () =>
    call('backend', 'POST', 'docs/plan/ops', { type: 'doc', format: 2, ops }, { 'Idempotency-Key': 'a' })
  expect([(await send()).status, (await send()).status]).toEqual([200, 200])
  expect((await call('backend', 'GET', 'docs/plan')).json.value).toEqual({ title: 'Plan A' })
})

test('no other format can be asked for', async () => {
  const { call } = await startPeople()
  expect((await call('backend', 'PUT', 'docs/plan', { type: 'lww', format: 1, value: 1 })).status).toBe(400)
})
