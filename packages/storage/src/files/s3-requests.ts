/** Signed requests to a bucket. Failures that S3 documents as temporary are retried with exponential backoff. */
import { createHash, randomInt } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { StoreError } from '@joinery/sync'
import { backoffMs, equalJitter } from '@joinery/sync/backoff'
import { parseRetryAfter } from '@joinery/sync/internal'
import { AwsClient } from 'aws4fetch'
import type {} from './fetch-types.ts'
import type { KeySource, Keys } from './s3-keys.ts'
import { elementOf } from './s3-xml.ts'

export interface BucketAccess {
  /** The URL of the bucket, such as `https://s3.eu-central-1.amazonaws.com/files`. */
  readonly root: string
  readonly bucket: string
  readonly region: string
  readonly keys: KeySource
}

/** Returns the body of the response, or undefined if the bucket exists but the object does not. Throws `STORE_IO`. */
export type BucketRequest = (method: string, target: string, body?: Uint8Array) => Promise<Buffer | undefined>

interface Reply {
  readonly status: number
  readonly headers: Headers
  readonly body: Buffer
}

const ATTEMPT_MS_MAX = 30_000
const ATTEMPTS_MAX = 5
/** How long to keep retrying a request, measured from its first attempt. */
const RETRY_MS_MAX = 60_000
const BACKOFF = { minMs: 100, maxMs: 5_000 }
const TEMPORARY_STATUSES = new Set([408, 429, 500, 502, 503, 504])
const TEMPORARY_CODES = new Set(['RequestTimeout', 'OperationAborted', 'IncompleteBody', 'BadDigest'])
const MESSAGE_CHARS_MAX = 200

const ADVICE =
  'Check the name, endpoint and region of the bucket, and AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY or the role. If the service requires virtual-hosted addresses, add addressing=virtual to the URL.'

export class BucketError extends StoreError {
  readonly advice: string = ADVICE
  /** The error code in the S3 response, if any. */
  readonly s3Code: string | undefined

  constructor(bucket: string, problem: string, options: ErrorOptions & { readonly s3Code?: string | undefined } = {}) {
    super('STORE_IO', `the bucket "${bucket}" ${problem}`, options)
    this.s3Code = options.s3Code
  }
}

/** Returns a function that sends signed requests to a bucket. `closed` aborts active requests and pending retries. */
export function bucketRequests({ root, bucket, region, keys }: BucketAccess, closed: AbortSignal): BucketRequest {
  // Lift the listener limit, because every active request adds a listener to this signal.
  setMaxListeners(0, closed)
  // A client caches what it derives from its keys.
  const clients = new WeakMap<Keys, AwsClient>()
  const clientFor = (current: Keys) => new AwsClient({ ...current, region, service: 's3', retries: 0 })
  return async (method, target, body) => {
    const content = body && {
      body: new Uint8Array(body),
      headers: { 'Content-MD5': createHash('md5').update(body).digest('base64') },
    }
    const attempt = async (signal: AbortSignal): Promise<Reply> => {
      const current = await keys()
      const client = clients.get(current) ?? clientFor(current)
      clients.set(current, client)
      // The signature is valid for one host, so a redirect cannot be followed.
      const response = await client.fetch(root + target, { method, signal, redirect: 'manual', ...content })
      return { status: response.status, headers: response.headers, body: Buffer.from(await response.arrayBuffer()) }
    }
    const reply = await retried(() => limited(attempt, closed), closed).catch((cause: unknown) => {
      throw new BucketError(bucket, `cannot be reached: ${reasonOf(cause as Error)}`, { cause })
    })
    if (reply.status < 300) return reply.body
    // Check the error code, because a missing bucket or a wrong endpoint also returns 404.
    if (method !== 'PUT' && reply.status === 404 && codeOf(reply) === 'NoSuchKey') return undefined
    throw new BucketError(bucket, `returned ${describe(reply)}`, { s3Code: codeOf(reply) })
  }
}

type Attempt = (signal: AbortSignal) => Promise<Reply>

/** Runs an attempt with a timeout. */
async function limited(attempt: Attempt, closed: AbortSignal): Promise<Reply> {
  closed.throwIfAborted()
  const request = new AbortController()
  const timer = setTimeout(() => request.abort(new Error(`no response within ${ATTEMPT_MS_MAX} ms`)), ATTEMPT_MS_MAX)
  try {
    return await attempt(AbortSignal.any([request.signal, closed]))
  } finally {
    clearTimeout(timer)
  }
}

/** Returns the first reply that is not a temporary failure, or the outcome of the last attempt. */
async function retried(attempt: () => Promise<Reply>, closed: AbortSignal): Promise<Reply> {
  const deadlineMs = performance.now() + RETRY_MS_MAX
  for (let failures = 0; ; failures += 1) {
    const isLast = (): boolean => failures + 1 === ATTEMPTS_MAX || performance.now() > deadlineMs
    let askedMs = 0
    try {
      const reply = await attempt()
      if (!isTemporary(reply) || isLast()) return reply
      askedMs = parseRetryAfter(reply.headers.get('retry-after'), Date.now()) ?? 0
      if (performance.now() + askedMs > deadlineMs) return reply
    } catch (error) {
      if (isLast() || closed.aborted) throw error
    }
    await sleep(Math.max(askedMs, equalJitter(backoffMs(failures, BACKOFF), randomInt)), undefined, { signal: closed })
  }
}

const codeOf = ({ body }: Reply): string | undefined => elementOf(body.toString(), 'Code')

function isTemporary(reply: Reply): boolean {
  return reply.status >= 400 && (TEMPORARY_STATUSES.has(reply.status) || TEMPORARY_CODES.has(codeOf(reply) ?? ''))
}

function describe(reply: Reply): string {
  const message = elementOf(reply.body.toString(), 'Message')?.slice(0, MESSAGE_CHARS_MAX)
  const region = reply.headers.get('x-amz-bucket-region')
  return [
    `${reply.status} ${codeOf(reply)?.slice(0, MESSAGE_CHARS_MAX) ?? 'without an S3 error code'}`,
    message ? `: ${JSON.stringify(message)}` : '',
    region ? ` (its region is ${region})` : '',
  ].join('')
}

/** Returns the underlying error message, because `fetch` reports every network error as "fetch failed". */
const reasonOf = ({ message, cause }: Error): string => (cause instanceof Error && cause.message) || message
