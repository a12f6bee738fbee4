/** `joinery serve` sends traces where the variables of OpenTelemetry say. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { joineryHere } from './joinery.ts'
import { serveHere } from './start-here.ts'

/** A collector that keeps what it gets. */
async function startCollector(): Promise<{ readonly endpoint: string; readonly messages: readonly string[] }> {
  const messages: string[] = []
  const collector = createServer(async (request, response) => {
    messages.push(`${request.url} ${request.headers.authorization} ${Buffer.concat(await request.toArray())}`)
    response.end('{}')
  })
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void collector.close())
  return { endpoint: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`, messages }
}

test('with the standard variables, and with options', async () => {
  const { endpoint, messages } = await startCollector()
  const server = await serveHere(['--store', 'memory:', '--addr', '127.0.0.1:0'], {
    OTEL_EXPORTER_OTLP_ENDPOINT: endpoint,
    OTEL_EXPORTER_OTLP_HEADERS: 'authorization=Bearer%20abc',
    OTEL_SERVICE_NAME: 'my-server',
  })
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', 'Content-Type': 'application/json' }
  const body = JSON.stringify({ type: 'lww', value: 'secret' })
  expect((await fetch(`${server.url}/v1/docs/a`, { method: 'PUT', headers, body })).status).toBe(201)
  expect(await server.stop()).toBe(0)
  // The check at the start has no spans.
  const withSpans = messages.filter((message) => !message.includes('"spans":[]'))
  expect(withSpans).toEqual([expect.stringMatching(/^\/v1\/traces Bearer abc .*"my-server".*"name":"edit"/)])
  expect(messages.join()).not.toContain('secret')
})

const refusal = async (args: readonly string[], variables: Readonly<Record<string, string>> = {}): Promise<string> => {
  const { code, stderr } = await joineryHere(
    ['serve', '--store', 'memory:', '--addr', '127.0.0.1:0', ...args],
    variables,
  )
  expect(code).toBe(2)
  return stderr
}

test.each([
  [['--otlp-endpoint', 'localhost'], '--otlp-endpoint is "localhost"'],
  [['--trace-ratio', '5'], '--trace-ratio (OTEL_TRACES_SAMPLER_ARG) is "5"'],
])('%j is refused', async (args, message) => {
  expect(await refusal(args)).toContain(message)
})

test('secrets in the wrong place are refused, and not repeated', async () => {
  const { endpoint } = await startCollector()
  const withPassword = await refusal(['--otlp-endpoint', endpoint.replace('//', '//anna:secret@')])
  expect(withPassword).toContain('--otlp-endpoint contains a user or password')
  expect(withPassword).not.toContain('secret')
  for (const headers of ['secret', 'authorization=secret%']) {
    const message = await refusal(['--otlp-endpoint', endpoint], { OTEL_EXPORTER_OTLP_HEADERS: headers })
    expect(message).toContain('cannot parse OTEL_EXPORTER_OTLP_HEADERS')
    expect(message).not.toContain('secret')
  }
})
