/** What the server sends to a collector, and what it makes of the response. */
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { shownFailure } from '@joinery/http'
import { selfSigned } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { EditTracer, type TraceOptions } from '../../src/features/tracing/edit-tracer.ts'
import { decodeResponse, encodeRequest } from '../../src/features/tracing/otlp-protobuf.ts'
import { startCollector } from './collector.ts'

/** Returns the messages of failures, as the log would show them. */
function failuresOf(options: TraceOptions): readonly unknown[] {
  const failures: unknown[] = []
  const onFailure = (reason: unknown) => failures.push(shownFailure(reason).message)
  const tracer = new EditTracer({ ...options, instance: '1', nowMs: Date.now, onFailure })
  onTestFinished(() => tracer.close())
  return failures
}

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex')

test('a collector that refuses the key is reported at the start, before any edit', async () => {
  const collector = await startCollector()
  collector.status = 401
  const failures = failuresOf({ endpoint: `${collector.endpoint}/own?key=secret`, appendPath: false })
  const message = `the startup check of ${collector.endpoint} failed: the collector responded with status 401`
  await expect.poll(() => failures).toEqual([message])
  expect(collector.headers).toMatchObject([
    { path: '/own?key=secret', 'user-agent': expect.stringMatching(/^Joinery/) },
  ])
})

test('Protobuf and gzip reach a collector that requires a certificate', async () => {
  const [own, client] = [selfSigned(), selfSigned('client.example')]
  const requests: object[] = []
  const server = createServer({ ...own, ca: client.cert, requestCert: true }, async (request, response) => {
    requests.push({ ...request.headers, body: gunzipSync(await buffer(request)).toString() })
    response.writeHead(403, { 'Content-Type': 'application/x-protobuf' }).end(hex('08 07 12 02 6e6f'))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}`

  const untrusted = failuresOf({ endpoint })
  await expect
    .poll(() => untrusted)
    .toEqual([expect.stringContaining('cannot be reached: DEPTH_ZERO_SELF_SIGNED_CERT')])
  const failures = failuresOf({
    endpoint,
    protocol: 'http/protobuf',
    compression: 'gzip',
    tls: { ...client, ca: own.cert },
  })
  await expect.poll(() => failures).toEqual([expect.stringContaining('status 403: "no"')])
  const body = expect.stringContaining('\n\x0cservice.name\x12\x09\n\x07joinery')
  expect(requests).toMatchObject([{ 'content-type': 'application/x-protobuf', 'content-encoding': 'gzip', body }])
})

test('spans have the field numbers and types of trace.proto', () => {
  const attributes = [{ key: 'v', value: { intValue: '300' } }]
  const ids = { traceId: 'aa', spanId: 'bb', parentSpanId: 'cc' }
  const span = { ...ids, name: 'n', kind: 2, startTimeUnixNano: '1', endTimeUnixNano: '258', attributes, status: {} }
  const fields = '0a01aa 1201bb 2201cc 2a016e 3002 390100000000000000 410201000000000000 4a08 0a0176 1203 18ac02'
  const json = JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans: [span] }] }] })
  expect(encodeRequest(json)).toEqual(hex(`0a2e 122c 122a ${fields}`))
})

test('a partial success is read past unknown fields, and a truncated one is refused', () => {
  const bytes = hex('4d 00000000 0a07 08ac02 12026e6f')
  expect(JSON.parse(decodeResponse(bytes, true))).toEqual({
    partialSuccess: { rejectedSpans: '300', errorMessage: 'no' },
  })
  expect(() => decodeResponse(bytes.subarray(0, -1), true)).toThrow(RangeError)
})
