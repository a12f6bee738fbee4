/** Traces with one server: merged updates, HTTP, sampling, and a collector that fails. */
import { traceEdits } from '@joinery/client/tracing'
import { defineSchema, text } from '@joinery/core'
import { isRecorded, traceOf } from '@joinery/transport/edit-trace'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startPeople } from '../live/people.ts'
import { startTeam } from '../live/team.ts'
import { startCollector } from './collector.ts'

const schema = defineSchema({ notes: text() })

test('each edit of a merged update has a trace of its own', async () => {
  const collector = await startCollector()
  const { endpoint, spans } = collector
  const at = await startTeam({ traces: { endpoint } })
  const clients = ['anna', 'ben'].map((who) => at.client(who))
  const [anna, ben] = clients.map((client) => client.open('plan', schema))
  for (const doc of [anna, ben]) await expect.poll(() => doc?.status.connection).toBe('live')
  anna?.change((root) => root.notes.insert(0, 'x'))
  await expect.poll(() => ben?.toJSON()).toEqual({ notes: 'x' })
  await anna?.saved()
  const traces = clients.map((client) => traceEdits(client, { endpoint, serviceName: 'app' }))
  for (let i = 0; i < 20; i += 1) anna?.change((root) => root.notes.insert(i, 'x'))
  await expect.poll(() => ben?.toJSON()).toEqual({ notes: 'x'.repeat(21) })
  await anna?.saved()
  const counts = () => Object.fromEntries(countBy(spans.map(({ name }) => name)))
  await expect.poll(counts).toEqual({ edit: 20, store: 21, show: 20 })
  expect(new Set(spans.map(({ traceId }) => traceId)).size).toBe(21)
  await traces[0]?.close()
  anna?.change((root) => root.notes.insert(0, 'y'))
  await anna?.saved()
  await traces[0]?.flush()
  expect(spans.filter(({ name }) => name === 'edit')).toHaveLength(20)
})

test('a ratio out of range is reported by server and client, and an invalid endpoint is refused', async () => {
  const warnings = [vi.spyOn(process, 'emitWarning').mockReturnValue(), vi.spyOn(console, 'warn').mockReturnValue()]
  onTestFinished(() => void vi.restoreAllMocks())
  const traces = { endpoint: (await startCollector()).endpoint, serviceName: 'app', ratio: 10 }
  const client = (await startPeople({ traces })).client('anna')
  await traceEdits(client, traces).close()
  for (const warn of warnings) expect(warn).toHaveBeenCalledWith('expected a trace ratio from 0 to 1, got 10')
  expect(() => traceEdits(client, { ...traces, endpoint: '/traces' })).toThrow('must be an http or https URL')
})

test('closing one tracer of a client leaves another one running', async () => {
  const { endpoint, spans } = await startCollector()
  const client = (await startPeople()).client('anna')
  const [kept, closed] = [traceEdits(client, { endpoint }), traceEdits(client, { endpoint })]
  await closed.close()
  const doc = client.open('plan', schema)
  await doc.ready
  doc.change((root) => root.notes.insert(0, 'x'))
  await doc.saved()
  await kept.close()
  expect(spans.map(({ name }) => name)).toEqual(['edit'])
})

test('an edit over HTTP begins at the server, and waits while the collector fails', async () => {
  const collector = await startCollector()
  const { endpoint, spans, headers } = collector
  const at = await startPeople({ traces: { endpoint: `${endpoint}/`, headers: { 'api-key': 'k' } } })
  collector.status = 503
  await at.call('backend', 'PUT', 'docs/a', { type: 'lww', value: 1 })
  await expect.poll(() => headers.length).toBeGreaterThan(0)
  expect(headers[0]).toMatchObject({ path: '/v1/traces', 'api-key': 'k', 'content-type': 'application/json' })
  collector.status = 200
  await at.call('backend', 'DELETE', 'docs/a')
  // The last spans are sent when the server stops.
  await at.sync.close()
  expect(spans).toMatchObject([{ name: 'edit', service: expect.stringContaining('joinery/') }])
})

test('all decide alike which edits are recorded', () => {
  const traces = Array.from({ length: 4_000 }, (_, first) =>
    traceOf({ incarnation: 'i', actor: 'a~b' as never, first }),
  )
  const recorded = (ratio: number) => traces.filter((trace) => isRecorded(trace, ratio))
  expect(recorded(0)).toHaveLength(0)
  expect(recorded(1)).toHaveLength(4_000)
  const [few, many] = [recorded(0.1), recorded(0.5)]
  expect(few.length).toBeGreaterThan(300)
  expect(few.length).toBeLessThan(500)
  // Whoever records more has all traces that others have.
  expect(few.every((trace) => many.includes(trace))).toBe(true)
})

function countBy(names: readonly string[]): [string, number][] {
  return [...new Set(names)].map((name) => [name, names.filter((other) => other === name).length])
}
