/** Interprets a collector's response according to the OTLP/HTTP specification. */

/** A failure to export spans. Has a `code`, because logs omit the message of an error without one. */
export class ExportError extends Error {
  override readonly name = 'ExportError'
  readonly code: string
  /** Whether the same request may succeed later. */
  readonly isRetryable: boolean

  constructor(code: string, message: string, isRetryable = false) {
    super(message)
    this.code = code
    this.isRetryable = isRetryable
  }
}

/** An `ExportTraceServiceResponse`, or the `Status` of a failure. */
interface Body {
  readonly message?: unknown
  readonly partialSuccess?: { readonly rejectedSpans?: unknown; readonly errorMessage?: unknown } | null
}

const RETRYABLE = [429, 502, 503, 504]
const MESSAGE_UNITS_MAX = 200

/**
 * Returns the error in a collector's response, or undefined if all spans were accepted without a warning.
 * @param headers the request headers. Their secrets are redacted if the collector echoes them.
 */
export function failureIn(
  status: number,
  text: string,
  headers: Readonly<Record<string, string>> = {},
): ExportError | undefined {
  const { message, partialSuccess } = bodyOf(text)
  const detail = (said: unknown): string =>
    typeof said === 'string' && said !== '' ? `: ${JSON.stringify(redacted(said, headers))}` : ''
  if (status < 200 || status > 299) {
    const reason = `the collector responded with status ${status}${detail(message)}`
    return new ExportError(`OTLP_STATUS_${status}`, reason, RETRYABLE.includes(status))
  }
  if (/^\s*</.test(text)) return new ExportError('OTLP_NOT_COLLECTOR', 'expected an OTLP response, got a web page')
  const rejected = Number(partialSuccess?.rejectedSpans ?? 0)
  const why = detail(partialSuccess?.errorMessage)
  if (rejected > 0) return new ExportError('OTLP_REJECTED', `the collector rejected ${rejected} spans${why}`)
  return why === '' ? undefined : new ExportError('OTLP_WARNING', `the collector accepted spans with a warning${why}`)
}

/** Wraps a network error. Keeps only its code, because its message may quote a header. */
export function unreachable(error: unknown, isLate: boolean): ExportError {
  const { code, cause } = Object(error) as { readonly code?: unknown; readonly cause?: { readonly code?: unknown } }
  const why = isLate ? 'it did not respond in time' : (cause?.code ?? code ?? 'check the endpoint and the headers')
  return new ExportError('OTLP_UNREACHABLE', `the collector cannot be reached: ${why}`, true)
}

function bodyOf(text: string): Body {
  try {
    return JSON.parse(text) ?? {}
  } catch {
    // Not JSON, so probably a proxy's plain-text response. Use it as the error message.
    return { message: text.trim() }
  }
}

function redacted(text: string, headers: Readonly<Record<string, string>>): string {
  const secrets = Object.values(headers).flatMap((value) => value.match(/\S{4,}$/) ?? [])
  return secrets.reduce((rest, secret) => rest.replaceAll(secret, '[Redacted]'), text).slice(0, MESSAGE_UNITS_MAX)
}
