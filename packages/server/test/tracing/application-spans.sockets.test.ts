import { createClient } from '@joinery/client'
import { defineSchema, text } from '@joinery/core'
import { context, SpanKind } from '@opentelemetry/api'
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node'
import { pino } from 'pino'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { createSyncServer } from '../../src/index.ts'

const exporter = new InMemorySpanExporter()
const provider = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] })
provider.register()
afterAll(() => context.disable())
const tracer = provider.getTracer('joinery')
const spansNamed = (name: string) => exporter.getFinishedSpans().filter((span) => span.name === name)

async function start() {
  const sync = await createSyncServer({ store: 'memory:', tracer, logger: pino({ level: 'silent' }) })
  onTestFinished(async () => void (await sync.close()))
  return sync
}

test('concurrent writes to one document each join the trace of their own request', async () => {
  const { service } = await start()
  const caller = { tenant: 'acme', node: 'backend' }
  const request = (write: () => Promise<unknown>) =>
    tracer.startActiveSpan('request', (span) => write().then(() => span.spanContext().spanId))
  const puts = [1, 2, 3].map((value) => request(() => service.put(caller, 'plan', { type: 'lww', value })))
  const parents = [...(await Promise.all(puts)), await request(() => service.remove(caller, 'plan'))]
  const spans = [...spansNamed('edit'), ...spansNamed('delete')]
  expect(spans.map((span) => span.parentSpanContext?.spanId)).toEqual(parents)
  expect(spans[0]?.attributes).toMatchObject({ 'joinery.tenant': 'acme', 'joinery.document': 'plan' })
})

test('a change from a client is a root span that links to the trace of the edit', async () => {
  const { openSocket } = await start()
  await tracer.startActiveSpan('unrelated', async () => {
    const client = createClient({ url: 'http://localhost', tenant: 'acme', nodeId: 'ann', openSocket })
    const doc = client.open('note', defineSchema({ body: text() }))
    await doc.ready
    doc.change(({ body }) => body.insert(0, 'a'))
    await doc.saved()
    await client.close()
  })
  expect(spansNamed('store')).toMatchObject([{ kind: SpanKind.SERVER, parentSpanContext: undefined, links: [{}] }])
})
