/**
 * The wire format of operations: `{"op":"put","bucket":"config","key":"a","value":"1","ts":12,"node_id":"site-a"}`. The
 * body contains everything that third-party programs need, so they can ignore the headers. A batch is an array of such
 * bodies, with the headers as further fields. See docs/protocol/nats-kv.md.
 */
import { isUtf8 } from 'node:buffer'
import { NatsKvError } from '../errors.ts'
import type { NatsKvLimits } from '../limits.ts'
import type { Operation } from '../merge/ports.ts'
import { ENCODING, FORMAT, OPERATION, PURGE, REPLACES, REVISION } from './names.ts'
import { formatStamp, parseStamp } from './stamp-text.ts'

/** The format that introduced batches. */
export const BATCH_FORMAT = 2
/** Part of the format, so it cannot be configured. */
export const BATCH_OPERATIONS_MAX = 256

export interface OperationMessage {
  readonly payload: Uint8Array
  readonly headers: Readonly<Record<string, string>>
}

interface Body {
  readonly op: 'put' | 'delete'
  readonly bucket: string
  readonly key: string
  readonly value?: string
  readonly ts: number
  readonly node_id: string
}

/** Encodes an operation as JSON. If that exceeds `bytesMax`, the body is the raw value instead. */
export function encodeOperation(
  { key, value, purges, stamp, replaces }: Operation,
  { bucket, revision, bytesMax }: { readonly bucket: string; readonly revision: number; readonly bytesMax: number },
): OperationMessage {
  const op = value === undefined ? 'delete' : 'put'
  const rest = { ts: stamp.ts, node_id: stamp.node }
  const headers = {
    [REVISION]: `${revision}`,
    ...(replaces !== undefined && { [REPLACES]: formatStamp(replaces) }),
    ...(purges && { [PURGE]: 'true' }),
  }
  if (value === undefined) return { payload: json({ op, bucket, key, ...rest }), headers }
  const isText = isUtf8(value)
  const payload = json({ op, bucket, key, value: textOf(value, isText), ...rest })
  if (payload.length <= bytesMax) return { payload, headers: isText ? headers : { ...headers, [ENCODING]: 'base64' } }
  const described = encodeURIComponent(JSON.stringify({ op, bucket, key, ...rest } satisfies Body))
  return { payload: value, headers: { ...headers, [ENCODING]: 'raw', [OPERATION]: described } }
}

/** Encodes an operation as an element of a batch. */
export function encodeBatchItem(
  { key, value, purges, stamp, replaces }: Operation,
  bucket: string,
  revision: number,
): string {
  const isText = value === undefined || isUtf8(value)
  return JSON.stringify({
    op: value === undefined ? 'delete' : 'put',
    bucket,
    key,
    value: value && textOf(value, isText),
    ts: stamp.ts,
    node_id: stamp.node,
    revision,
    replaces: replaces && formatStamp(replaces),
    encoding: isText ? undefined : 'base64',
    purge: purges || undefined,
  })
}

export function encodeBatch(items: readonly string[]): OperationMessage {
  return { payload: Buffer.from(`[${items.join()}]`), headers: { [FORMAT]: `${BATCH_FORMAT}` } }
}

export interface ReceivedOperation {
  readonly bucket: string
  readonly operation: Operation
  /** The revision in the bucket of the publishing site; 0 if unknown. */
  readonly revision: number
}

/** Decodes a single operation or a batch. Throws `NATS_KV_OPERATION` if any part of the message is malformed. */
export function decodeOperations(
  payload: Uint8Array,
  header: (name: string) => string,
  limits: NatsKvLimits,
): readonly ReceivedOperation[] {
  const format = header(FORMAT)
  if (format === '') return [decodeOperation(payload, header, limits)]
  if (format !== `${BATCH_FORMAT}`) refuse('the format is unknown')
  const items = parse(utf8(payload))
  if (!Array.isArray(items) || items.length === 0 || items.length > BATCH_OPERATIONS_MAX) {
    refuse(`a batch must be an array of 1 to ${BATCH_OPERATIONS_MAX} operations`)
  }
  return items.map((item) => decodeBatchItem(item, limits))
}

function decodeBatchItem(item: unknown, limits: NatsKvLimits): ReceivedOperation {
  const { op, bucket, key, value = '', ts, node_id: node } = checked(item, limits, limits.clockTicksMax)
  const { revision, replaces, encoding, purge } = item as Readonly<Record<string, unknown>>
  if (typeof revision !== 'number' || !Number.isSafeInteger(revision) || revision < 0) refuse('invalid "revision"')
  if (encoding !== undefined && encoding !== 'base64') refuse('"encoding" must be "base64"')
  return {
    bucket,
    operation: {
      key,
      value: op === 'delete' ? undefined : Buffer.from(value, encoding),
      purges: purge === true || undefined,
      stamp: { ts, node },
      replaces: typeof replaces === 'string' ? parseStamp(replaces) : undefined,
    },
    revision,
  }
}

/** Decodes a single operation. Throws `NATS_KV_OPERATION` if it is malformed. */
export function decodeOperation(
  payload: Uint8Array,
  header: (name: string) => string,
  limits: NatsKvLimits,
): ReceivedOperation {
  const encoding = header(ENCODING)
  const raw = encoding === 'raw'
  const ticksMax = header(REVISION) === '' ? limits.foreignTicksMax : limits.clockTicksMax
  const body = checked(parse(raw ? unescaped(header(OPERATION)) : utf8(payload)), limits, ticksMax)
  const { op, bucket, key, value = '', ts, node_id: node } = body
  const bytes = raw ? payload : Buffer.from(value, encoding === 'base64' ? 'base64' : 'utf8')
  return {
    bucket,
    operation: {
      key,
      value: op === 'delete' ? undefined : bytes,
      purges: header(PURGE) === 'true' || undefined,
      stamp: { ts, node },
      replaces: parseStamp(header(REPLACES)),
    },
    revision: Number(header(REVISION)) || 0,
  }
}

function json(body: Body): Uint8Array {
  return Buffer.from(JSON.stringify(body))
}

function textOf(bytes: Uint8Array, isText: boolean): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString(isText ? 'utf8' : 'base64')
}

function utf8(payload: Uint8Array): string {
  if (!isUtf8(payload)) refuse('the body is not valid UTF-8')
  return textOf(payload, true)
}

function unescaped(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    // The URIError adds no useful detail, so it is not kept as the cause.
    return refuse(`the ${OPERATION} header has invalid percent-encoding`)
  }
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new NatsKvError('NATS_KV_OPERATION', 'invalid operation: the body is not valid JSON', { cause })
  }
}

function checked(body: unknown, { nodeBytesMax, keyBytesMax }: NatsKvLimits, ticksMax: number): Body {
  if (typeof body !== 'object' || body === null) refuse('the body must be a JSON object')
  const { op, bucket, key, value, ts, node_id: node } = body as Readonly<Record<string, unknown>>
  if (op !== 'put' && op !== 'delete') refuse('"op" must be "put" or "delete"')
  if (typeof bucket !== 'string') refuse('"bucket" must be a string')
  if (!isName(key, keyBytesMax) || !isKey(key)) refuse(`"key" must be a valid NATS key of at most ${keyBytesMax} bytes`)
  if (!isName(node, nodeBytesMax)) refuse(`"node_id" must be a string of 1 to ${nodeBytesMax} bytes`)
  if (typeof ts !== 'number' || !Number.isSafeInteger(ts) || ts < 0 || ts > ticksMax) refuse('invalid "ts" timestamp')
  if (value !== undefined && typeof value !== 'string') refuse('"value" must be a string')
  return body as Body
}

function isName(name: unknown, bytesMax: number): name is string {
  return typeof name === 'string' && name !== '' && !/\p{Surrogate}/u.test(name) && Buffer.byteLength(name) <= bytesMax
}

/** Returns whether a key can be replicated. Programs that bypass the KV client can write unsupported keys. */
export function isReplicable(key: string, { keyBytesMax }: NatsKvLimits): boolean {
  return isName(key, keyBytesMax) && isKey(key)
}

/** Checks the server's subject rules (some clients are stricter): no empty tokens, spaces or wildcards. */
function isKey(key: string): boolean {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they would break the protocol line of the subject.
  return !/[\s*>\u0000-\u001f\u007f]|^\.|\.\.|\.$/.test(key)
}

function refuse(why: string): never {
  throw new NatsKvError('NATS_KV_OPERATION', `invalid operation: ${why}`)
}
