/** Reads request bodies in bounded memory. Bodies that are too large are refused before they are buffered. */
import type { IncomingMessage } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import type { JsonValue } from '@joinery/core'
import { Budget } from '@joinery/sync'
import { InexactNumberError, type MayBeRounded, parseExactJson } from '@joinery/sync/exact-json'
import { HttpError } from './errors.ts'
import { pointed } from './issues.ts'
import type { HttpLimits } from './limits.ts'

const DISCARD_MS_MAX = 2_000

/** The source of a request body: a Node request, or a stream if the handler runs inside another framework. */
export type BodySource = IncomingMessage | ReadableStream<Uint8Array> | null

export interface BodyReader {
  read(source: BodySource, of: BodyOf): Promise<Uint8Array>
}

export interface BodyOf {
  readonly tenant: string
  readonly contentLength: string | undefined
  /** Maximum size of the body. Defaults to `bodyBytesMax`. */
  readonly bytesMax?: number | undefined
}

type BodyLimits = Pick<HttpLimits, 'bodyBytesMax' | 'bodiesBufferedBytesMax' | 'bodiesBufferedTenantBytesMax'>

/** Creates a reader that limits the bytes buffered across all requests. Use one reader per server. */
export function bodyReader(limits: BodyLimits): BodyReader {
  const buffered = new Budget(limits.bodiesBufferedBytesMax, limits.bodiesBufferedTenantBytesMax)
  const tooLarge = (bodyBytesMax: number): HttpError =>
    new HttpError('BODY_TOO_LARGE', `the body must be at most ${bodyBytesMax} bytes`, { extra: { bodyBytesMax } })
  return {
    async read(source, { tenant, contentLength, bytesMax = limits.bodyBytesMax }) {
      if (source === null) return new Uint8Array()
      if (contentLength !== undefined && Number(contentLength) > bytesMax) {
        await discard(source)
        throw tooLarge(bytesMax)
      }
      let isTooLarge = false
      const body = new GrowingBytes(bytesMax, (bytes) => hold(buffered, tenant, bytes))
      try {
        for await (const chunk of brokenOff(chunksOf(source))) {
          if (body.length + chunk.byteLength > bytesMax) {
            isTooLarge = true
            break
          }
          body.add(chunk)
        }
        if (!isTooLarge) return body.bytes
      } finally {
        body.release()
      }
      await discard(source)
      throw tooLarge(bytesMax)
    },
  }
}

/** Streams a body that is too large to buffer. Throws `BODY_INVALID` if the sender disconnects. */
export function bodyChunks(source: BodySource): AsyncIterable<Uint8Array> {
  return source === null ? noChunks() : brokenOff(chunksOf(source))
}

async function* noChunks(): AsyncIterable<Uint8Array> {}

/**
 * Discards the rest of a body, waiting at most `DISCARD_MS_MAX`. Many clients read the response only after sending the
 * whole request, and miss it if the connection closes earlier.
 */
export async function discard(source: BodySource): Promise<void> {
  if (source === null || !('resume' in source)) return
  source.resume()
  const ended = new Promise<void>((resolve) => {
    if (source.readableEnded || source.destroyed) resolve()
    else source.once('end', resolve).once('close', resolve)
  })
  await Promise.race([ended, delay(DISCARD_MS_MAX, undefined, { ref: false })])
}

function hold(buffered: Budget, tenant: string, bytes: number): () => void {
  const release = buffered.take(tenant, bytes)
  if (release !== undefined) return release
  throw new HttpError(
    buffered.isFull(bytes) ? 'OVERLOADED' : 'RATE_LIMITED',
    'too much request data is being uploaded at the same time: retry later',
  )
}

/**
 * Collects chunks in one growing buffer, because an array of one-byte chunks would need a hundred times the body's size
 * in memory. `Content-Length` is not trusted: the buffer grows only as bytes arrive.
 */
class GrowingBytes {
  readonly #max: number
  readonly #hold: (bytes: number) => () => void
  readonly #held: (() => void)[] = []
  #buffer: Uint8Array = new Uint8Array()
  length = 0

  /** `max` caps the buffer size. `hold` reserves bytes and returns a function that releases them, or throws. */
  constructor(max: number, hold: (bytes: number) => () => void) {
    this.#max = max
    this.#hold = hold
  }

  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.length)
  }

  add(chunk: Uint8Array): void {
    const length = this.length + chunk.byteLength
    if (length > this.#buffer.byteLength) this.#grow(length)
    this.#buffer.set(chunk, this.length)
    this.length = length
  }

  #grow(length: number): void {
    const size = Math.max(length, Math.min(this.#max, 2 * this.#buffer.byteLength))
    this.#held.push(this.#hold(size - this.#buffer.byteLength))
    const larger = Buffer.allocUnsafeSlow(size)
    larger.set(this.bytes)
    this.#buffer = larger
  }

  release(): void {
    for (const release of this.#held) release()
  }
}

/** Reports a client disconnect as `BODY_INVALID` instead of as a server error. */
async function* brokenOff(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  try {
    yield* chunks
  } catch (cause) {
    throw new HttpError('BODY_INVALID', 'the connection closed before the body was complete', { cause })
  }
}

/** Iterates over a body's chunks. Stopping early keeps Node's connection open for the error response. */
function chunksOf(source: IncomingMessage | ReadableStream<Uint8Array>): AsyncIterable<Uint8Array> {
  return 'iterator' in source
    ? (source.iterator({ destroyOnReturn: false }) as AsyncIterable<Uint8Array>)
    : (source as unknown as AsyncIterable<Uint8Array>)
}

/** Requires UTF-8 JSON (RFC 8259). Rejects compressed bodies, whose expanded size cannot be checked in advance. */
export function checkMediaType(contentType: string | undefined, contentEncoding: string | undefined): void {
  if (contentEncoding !== undefined && contentEncoding.toLowerCase() !== 'identity') {
    throw new HttpError('MEDIA_TYPE', `Content-Encoding ${contentEncoding.slice(0, 100)} is not supported`)
  }
  const [essence = '', ...parameters] = (contentType ?? '').split(';').map((part) => part.trim().toLowerCase())
  const charset = parameters.find((parameter) => parameter.startsWith('charset='))
  if (essence !== 'application/json' || (charset !== undefined && !/^charset="?utf-8"?$/.test(charset))) {
    throw new HttpError('MEDIA_TYPE', `expected Content-Type application/json in UTF-8, got ${contentType ?? 'none'}`)
  }
}

const strictUtf8 = new TextDecoder('utf-8', { fatal: true })

export function parseJson(bytes: Uint8Array, depthMax: number, mayBeRounded: MayBeRounded = () => false): JsonValue {
  checkDepth(bytes, depthMax)
  try {
    return parseExactJson(strictUtf8.decode(bytes), mayBeRounded)
  } catch (cause) {
    if (cause instanceof InexactNumberError) {
      throw new HttpError('BODY_INVALID', cause.message, {
        cause,
        extra: { errors: pointed([{ path: cause.path, message: cause.reason }]) },
      })
    }
    const reason = bytes.byteLength === 0 ? 'it is empty' : (cause as Error).message
    throw new HttpError('BODY_INVALID', `the body is not valid JSON: ${reason}`, { cause })
  }
}

const QUOTE = 0x22
const BACKSLASH = 0x5c

/** Checks the JSON nesting depth on the raw bytes, because parsing and validation are recursive. */
function checkDepth(bytes: Uint8Array, depthMax: number): void {
  let depth = 0
  let inString = false
  for (let at = 0; at < bytes.byteLength; at += 1) {
    const byte = bytes[at] as number
    if (inString) {
      if (byte === BACKSLASH) at += 1
      else if (byte === QUOTE) inString = false
    } else if (byte === QUOTE) inString = true
    else if (byte === 0x7b || byte === 0x5b) {
      depth += 1
      if (depth > depthMax) throw new HttpError('BODY_INVALID', `the body is nested deeper than ${depthMax} levels`)
    } else if (byte === 0x7d || byte === 0x5d) depth -= 1
  }
}
