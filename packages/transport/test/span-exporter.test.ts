/** Spans are sent once each, and a collector that hangs does not keep a program from ending. */
import { expect, test } from 'vitest'
import { type SendSpans, type Span, SpanExporter, type SpanExporterOptions } from '../src/tracing/span-exporter.ts'

const span = (spanId: string): Span => ({
  traceId: 't',
  spanId,
  name: 'edit',
  kind: 'client',
  startMicros: 1,
  endMicros: 2,
  attributes: {},
})

/** An exporter whose timers run when the test says so. */
function exporterWith(send: SendSpans, options: Partial<SpanExporterOptions> = {}) {
  const failures: string[] = []
  const timers = new Set<{ readonly ms: number; readonly task: () => void }>()
  const exporter = new SpanExporter({
    endpoint: 'http://collector.example',
    serviceName: 'app',
    instance: 'phone',
    send,
    onFailure: (reason) => failures.push((reason as Error).message),
    ...options,
    after(ms, task) {
      const timer = { ms, task }
      timers.add(timer)
      return () => timers.delete(timer)
    },
  })
  return {
    exporter,
    failures,
    waits: () => [...timers].map(({ ms }) => ms),
    pass: (ms: number) => [...timers].filter((timer) => timer.ms === ms).map(({ task }) => task()),
  }
}

const done = { ok: true, status: 200, arrayBuffer: async () => new ArrayBuffer(0) }

test('several calls at the same time send each span once', async () => {
  const sent: string[] = []
  const { exporter } = exporterWith(async (_, { body }) => {
    await new Promise((resolve) => setImmediate(resolve))
    sent.push(...Array.from(body.matchAll(/"spanId":"(\w+)"/g), ([, id = '']) => id))
    return done
  })
  exporter.add(span('a'))
  const first = exporter.flush()
  exporter.add(span('b'))
  await Promise.all([first, exporter.flush(), exporter.flush(), exporter.close()])
  expect(sent.sort()).toEqual(['a', 'b'])
})

test('a program ends although the collector hangs', async () => {
  let requests = 0
  const { exporter, pass } = exporterWith((_, { signal }) => {
    requests += 1
    return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))
  })
  exporter.add(span('a'))
  void exporter.flush()
  const closed = exporter.close()
  pass(2_000)
  await closed
  expect(requests).toBe(1)
})

test('an endpoint with a password is refused, because it would be logged', () => {
  const options = { serviceName: 'app', instance: 'phone', send: async () => done, after: () => () => {} }
  expect(() => new SpanExporter({ ...options, endpoint: 'http://anna:secret@collector.example' })).toThrow(TypeError)
})

const responding =
  (status: number, body = '{}', headers = {}): SendSpans =>
  async () =>
    new Response(body, { status, headers })

test.each([
  [401, '{"code":16,"message":"no such key"}', 'the collector responded with status 401: "no such key"'],
  [403, 'key k-12345 is revoked', 'the collector responded with status 403: "key [Redacted] is revoked"'],
  [500, '', 'the collector responded with status 500'],
  [200, '{"partialSuccess":{"rejectedSpans":"1","errorMessage":"old"}}', 'the collector rejected 1 spans: "old"'],
  [200, '{"partialSuccess":{"errorMessage":"use gzip"}}', 'the collector accepted spans with a warning: "use gzip"'],
  [200, '<!doctype html>', 'expected an OTLP response, got a web page'],
])('status %i with %s is reported once, and not retried', async (status, body, message) => {
  const headers = { authorization: 'Bearer k-12345' }
  const { exporter, failures, waits } = exporterWith(responding(status, body), { headers })
  for (const id of ['a', 'b']) {
    exporter.add(span(id))
    await exporter.flush()
  }
  expect(waits()).toEqual([])
  await exporter.close()
  expect(failures).toEqual([message])
})

test.each(['', '{}', 'null', '{"partialSuccess":{}}', '{"partialSuccess":null}'])('%j is a success', async (body) => {
  expect(await exporterWith(responding(200, body)).exporter.check()).toBeUndefined()
})

test.each([429, 502, 503, 504])('status %i is retried after growing pauses', async (status) => {
  const { exporter, waits } = exporterWith(responding(status))
  exporter.add(span('a'))
  for (const maxMs of [2_000, 4_000, 8_000]) {
    await exporter.flush()
    expect(waits()).toEqual([expect.toSatisfy((ms) => ms >= maxMs / 2 && ms <= maxMs)])
  }
})

test('new spans do not shorten the time in Retry-After', async () => {
  const { exporter, waits } = exporterWith(responding(429, '', { 'Retry-After': '120' }))
  exporter.add(span('a'))
  const flushed = exporter.flush()
  exporter.add(span('b'))
  await flushed
  exporter.add(span('c'))
  expect(waits()).toEqual([120_000])
})

test('spans that are dropped from a full queue or at the end are reported, and headers are not quoted', async () => {
  const { exporter, failures } = exporterWith(() => Promise.reject(new TypeError('"secret" is invalid')), {
    queueSpansMax: 2,
  })
  for (const id of ['a', 'b', 'c', 'd']) exporter.add(span(id))
  await exporter.close()
  expect(failures).toEqual([
    'dropping new spans: 2 are already queued',
    'the collector cannot be reached: check the endpoint and the headers',
    '2 spans were still unsent at shutdown',
  ])
})
