/**
 * Sends spans to an OpenTelemetry collector: OTLP over HTTP, as JSON. Spans wait in memory, up to a bound, while the
 * collector is unavailable.
 */
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import { parseRetryAfter } from '@joinery/sync/internal'
import { ExportError, failureIn, unreachable } from './otlp-response.ts'

/** The subset of the Fetch API that the exporter requires. */
export type SendSpans = (
  url: string,
  init: {
    readonly method: 'POST'
    readonly headers: Readonly<Record<string, string>>
    readonly body: string
    readonly signal: AbortSignal
  },
) => Promise<{
  readonly ok: boolean
  readonly status: number
  readonly headers?: { get(name: string): string | null }
  arrayBuffer(): Promise<ArrayBuffer>
}>

export interface Span {
  readonly traceId: string
  readonly spanId: string
  /** Absent for the first span of a trace. */
  readonly parentSpanId?: string | undefined
  readonly name: string
  readonly kind: keyof typeof kinds
  /** Microseconds since 1970. */
  readonly startMicros: number
  readonly endMicros: number
  readonly attributes: Readonly<Record<string, string | number>>
}

/** The OTLP `SpanKind` values. */
const kinds = { server: 2, client: 3, consumer: 5 } as const

export interface SpanExporterOptions {
  /** The collector's URL, such as `http://localhost:4318`. */
  readonly endpoint: string
  /** Whether `/v1/traces` is added to the endpoint. Default true. */
  readonly appendPath?: boolean | undefined
  /** Additional headers, such as for authentication. */
  readonly headers?: Readonly<Record<string, string>> | undefined
  /** The `service.name` resource attribute. */
  readonly serviceName: string
  /** The `service.instance.id` resource attribute, unless `resourceAttributes` sets it. */
  readonly instance: string
  /** Additional resource attributes, such as `deployment.environment.name`. */
  readonly resourceAttributes?: Readonly<Record<string, string>> | undefined
  /** How long a request may take. Default 10,000. */
  readonly timeoutMs?: number | undefined
  /** How long spans are batched before they are sent. Default 1,000. */
  readonly delayMs?: number | undefined
  /** Maximum spans per request. Default 500. */
  readonly batchSpansMax?: number | undefined
  /** Maximum queued spans. Further ones are dropped. Default 5,000. */
  readonly queueSpansMax?: number | undefined
  readonly send: SendSpans
  /** Runs a task once after `ms`. Returns a function that cancels it. */
  readonly after: (ms: number, task: () => void) => () => void
  /** Called when spans are delayed or dropped, once per kind of failure until a request succeeds again. */
  readonly onFailure?: ((reason: unknown) => void) | undefined
}

const DEFAULTS = { timeoutMs: 10_000, delayMs: 1_000, batchSpansMax: 500, queueSpansMax: 5_000 } as const
const RETRY = { minMs: 2_000, maxMs: 60_000 } as const
/** Caps `Retry-After`, so that a wrong value cannot suspend tracing for long. */
const RETRY_AFTER_MS_MAX = 3_600_000
/** How long `close` waits for the collector. */
const LAST_MS_MAX = 2_000

interface Outcome {
  readonly failure: ExportError | undefined
  readonly retryAfterMs?: number | undefined
}

export class SpanExporter {
  readonly #options: SpanExporterOptions
  readonly #url: string
  readonly #requests = new Set<AbortController>()
  /** The codes of failures that were reported since the last success. */
  readonly #reported = new Set<string>()
  #spans: Span[] = []
  #cancel: (() => void) | undefined
  #sending: Promise<void> | undefined
  #retries = 0
  #isClosed = false
  #isOver = false

  /** Throws `TypeError` for an invalid endpoint. */
  constructor(options: SpanExporterOptions) {
    this.#options = options
    const url = new URL(/^\s*https?:/i.test(options.endpoint) ? options.endpoint : 'invalid:')
    if (url.protocol !== 'http:' && url.protocol !== 'https:')
      throw new TypeError('the trace endpoint must be an http or https URL')
    // `fetch` rejects URLs with credentials, and would include the password in its error message.
    if (url.username !== '' || url.password !== '')
      throw new TypeError('the trace endpoint must not contain a username or password: pass them in a header')
    if (options.appendPath !== false) url.pathname = `${url.pathname.replace(/\/+$/, '')}/v1/traces`
    this.#url = url.href
  }

  #setting(name: keyof typeof DEFAULTS): number {
    return this.#options[name] ?? DEFAULTS[name]
  }

  add(span: Span): void {
    if (this.#isClosed) return
    if (this.#spans.length >= this.#setting('queueSpansMax')) {
      this.#report(new ExportError('OTLP_QUEUE_FULL', `dropping new spans: ${this.#spans.length} are already queued`))
      return
    }
    this.#spans.push(span)
    // A flush in progress will either send this span or schedule another flush.
    if (this.#sending === undefined) this.#cancel ??= this.#later(this.#setting('delayMs'))
  }

  #later(ms: number): () => void {
    return this.#options.after(ms, () => {
      this.#cancel = undefined
      void this.flush()
    })
  }

  /** Sends an empty request to test the collector. Resolves to the error, or undefined on success. */
  async check(): Promise<Error | undefined> {
    return (await this.#send([])).failure
  }

  /** Sends the queued spans now. Resolves when they are delivered or the attempt has failed. */
  async flush(): Promise<void> {
    // Loop, because another waiting caller may have started a new flush.
    while (this.#sending !== undefined) await this.#sending
    this.#cancel?.()
    this.#cancel = undefined
    this.#sending = this.#sendWaiting().finally(() => {
      this.#sending = undefined
      if (this.#spans.length > 0 && !this.#isClosed) this.#cancel ??= this.#later(this.#setting('delayMs'))
    })
    await this.#sending
  }

  /** Sends the queued spans in batches. Spans added during the flush trigger an extra request only as a full batch. */
  async #sendWaiting(): Promise<void> {
    const batchSpansMax = Math.max(1, this.#setting('batchSpansMax'))
    let left = this.#spans.length
    while ((left > 0 || this.#spans.length >= batchSpansMax) && !this.#isOver) {
      const batch = this.#spans.slice(0, batchSpansMax)
      const { failure, retryAfterMs = 0 } = await this.#send(batch)
      if (failure === undefined) this.#reported.clear()
      else this.#report(failure)
      if (failure?.isRetryable) return this.#retryLater(retryAfterMs)
      this.#retries = 0
      this.#spans = this.#spans.slice(batch.length)
      left -= batch.length
    }
  }

  #retryLater(retryAfterMs: number): void {
    const ownMs = equalJitter(backoffMs(this.#retries++, RETRY), (bound) => Math.floor(Math.random() * bound))
    if (!this.#isClosed) this.#cancel = this.#later(Math.max(ownMs, Math.min(retryAfterMs, RETRY_AFTER_MS_MAX)))
  }

  #report(failure: ExportError): void {
    if (this.#reported.has(failure.code)) return
    this.#reported.add(failure.code)
    this.#options.onFailure?.(failure)
  }

  async #send(spans: readonly Span[]): Promise<Outcome> {
    const { headers, send, after } = this.#options
    const request = new AbortController()
    this.#requests.add(request)
    const cancel = after(this.#setting('timeoutMs'), () => request.abort())
    try {
      const response = await send(this.#url, {
        method: 'POST',
        headers: { ...headers, 'Content-Type': 'application/json' },
        body: JSON.stringify(this.#messageOf(spans)),
        signal: request.signal,
      })
      return {
        failure: failureIn(response.status, new TextDecoder().decode(await response.arrayBuffer()), headers),
        retryAfterMs: parseRetryAfter(response.headers?.get('Retry-After') ?? null, Date.now()),
      }
    } catch (error) {
      return { failure: unreachable(error, request.signal.aborted) }
    } finally {
      cancel()
      this.#requests.delete(request)
    }
  }

  #messageOf(spans: readonly Span[]): object {
    const { serviceName, instance, resourceAttributes } = this.#options
    const all = { 'service.name': '', 'service.instance.id': instance, ...resourceAttributes }
    const resource = { attributes: attributesOf({ ...all, 'service.name': serviceName }) }
    return { resourceSpans: [{ resource, scopeSpans: [{ scope: { name: 'joinery' }, spans: spans.map(shown) }] }] }
  }

  /** Stops the exporter, allowing up to two seconds to send the remaining spans. */
  async close(): Promise<void> {
    this.#isClosed = true
    const end = (): void => {
      this.#isOver = true
      for (const request of this.#requests) request.abort()
    }
    const cancel = this.#options.after(LAST_MS_MAX, end)
    await this.flush()
    cancel()
    end()
    const unsent = this.#spans.splice(0).length
    if (unsent > 0) this.#report(new ExportError('OTLP_UNSENT', `${unsent} spans were still unsent at shutdown`))
  }
}

function shown({ startMicros, endMicros, kind, attributes, ...ids }: Span): object {
  return {
    ...ids,
    kind: kinds[kind],
    startTimeUnixNano: `${Math.round(startMicros)}000`,
    // Clamp the end time, because clock skew between machines could put it before the start.
    endTimeUnixNano: `${Math.round(Math.max(startMicros, endMicros))}000`,
    attributes: attributesOf(attributes),
    status: {},
  }
}

function attributesOf(attributes: Readonly<Record<string, string | number>>): readonly object[] {
  return Object.entries(attributes).map(([key, value]) => ({
    key,
    value: typeof value === 'number' ? { intValue: String(value) } : { stringValue: value },
  }))
}
