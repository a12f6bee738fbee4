/** Sends spans to a collector, with features that the browser exporter omits: Protobuf, gzip and TLS options. */
import https from 'node:https'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { followRedirects } from '@joinery/transport/redirects'
import type { SendSpans } from '@joinery/transport/span-exporter'
import { decodeResponse, encodeRequest } from './otlp-protobuf.ts'

export interface CollectorOptions {
  /** Default `http/json`. */
  readonly protocol?: 'http/json' | 'http/protobuf' | undefined
  /** Default `none`. */
  readonly compression?: 'gzip' | 'none' | undefined
  /** PEM data for an HTTPS endpoint: the CA to trust, and this server's client certificate and key. */
  readonly tls?: Readonly<Partial<Record<'ca' | 'cert' | 'key', string | undefined>>> | undefined
}

interface Outgoing {
  readonly method: 'POST'
  readonly headers: Headers
  readonly body: Uint8Array<ArrayBuffer>
  readonly signal: AbortSignal
}

interface Incoming {
  readonly status: number
  readonly headers: Pick<Headers, 'get'>
  readonly body: AsyncIterable<Uint8Array> | null
}

const USER_AGENT = 'Joinery-OTLP-Exporter-JavaScript/1.0'
const PROTOBUF = 'application/x-protobuf'
/** Responses are read only up to this size. */
const RESPONSE_BYTES_MAX = 65_536

export function spanSender({ protocol, compression, tls }: CollectorOptions): SendSpans {
  return async (url, { body: json, ...init }) => {
    const headers = new Headers(init.headers)
    if (!headers.has('User-Agent')) headers.set('User-Agent', USER_AGENT)
    if (protocol === 'http/protobuf') headers.set('Content-Type', PROTOBUF)
    if (compression === 'gzip') headers.set('Content-Encoding', 'gzip')
    const plain = protocol === 'http/protobuf' ? encodeRequest(json) : Buffer.from(json)
    const request = {
      ...init,
      headers,
      body: new Uint8Array(compression === 'gzip' ? await promisify(gzip)(plain) : plain),
    }
    // Use `https.request` for custom certificates, which `fetch` does not support.
    const response = await (tls && /^https:/i.test(url) ? sendWithTls(url, request, tls) : send(url, request))
    const { status } = response
    const ok = status >= 200 && status < 300
    const bytes = await beginningOf(response)
    const isProtobuf = response.headers.get('Content-Type')?.startsWith(PROTOBUF)
    const body = isProtobuf ? Buffer.from(asJson(bytes, ok)) : bytes
    return { ok, status, headers: response.headers, arrayBuffer: async () => new Uint8Array(body).buffer }
  }
}

/** Any configured header may hold a key, so none of them follows a redirect to another origin. */
function send(url: string, request: Outgoing): Promise<Incoming> {
  return followRedirects(url, request.method, (to, isTrusted) => {
    const headers = [...request.headers].filter(([name]) => isTrusted || /^(content-|user-agent$)/.test(name))
    return fetch(to, { ...request, headers, redirect: 'manual' })
  })
}

function asJson(bytes: Buffer, isSuccess: boolean): string {
  try {
    return decodeResponse(bytes, isSuccess)
  } catch (error) {
    // Do not throw, so that the HTTP status still determines whether the request is retried.
    const message = `the response cannot be read: ${(error as Error).message}`
    return JSON.stringify({ message, partialSuccess: { errorMessage: message } })
  }
}

function sendWithTls(
  url: string,
  { body, headers, ...init }: Outgoing,
  tls: CollectorOptions['tls'],
): Promise<Incoming> {
  return new Promise((resolve, reject) => {
    const request = https.request(url, { ...init, ...tls, headers: Object.fromEntries(headers) }, (response) => {
      const get = (name: string): string | null => response.headers[name.toLowerCase()]?.toString() ?? null
      resolve({ status: response.statusCode ?? 0, headers: { get }, body: response })
    })
    request.on('error', reject).end(body)
  })
}

async function beginningOf({ body }: Incoming): Promise<Buffer> {
  let bytes = Buffer.alloc(0)
  for await (const part of body ?? []) {
    bytes = Buffer.concat([bytes, part])
    if (bytes.length >= RESPONSE_BYTES_MAX) break
  }
  return bytes
}
