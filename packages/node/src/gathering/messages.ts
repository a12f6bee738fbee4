/** The requests and responses between hosts, specified in docs/protocol/placement.md. */
import type { Mark } from '@joinery/sync/tokens'
import type { Remarks } from '../remarks.ts'
import type { Failure } from './types.ts'

export interface Request {
  readonly operation: string
  readonly documents: readonly string[]
  readonly argument: unknown
  /** Whether to fetch owned documents that have not arrived yet. */
  readonly fetch: boolean
  /** Whether an owner may answer that is still catching up, unless it knows of a current one. */
  readonly acceptsBehind: boolean
  /** The states to wait for, and for how long. */
  readonly marks: readonly Mark[]
  readonly waitMs: number
}

export interface Response {
  /** The requested documents that the node does not hold. The operation has not run if these are all. */
  readonly lacking: readonly string[]
  readonly result?: unknown
  readonly failure?: Failure
  readonly remarks?: Remarks
  /** The number of shards that the node has lost with a former store, if any. */
  readonly lostShards?: number | undefined
}

export function encode(message: Request | Response): Uint8Array {
  return Buffer.from(JSON.stringify(message))
}

/** Returns undefined if the bytes are not a request. Operations check their own arguments. */
export function decodeRequest(bytes: Uint8Array): Request | undefined {
  const request = parse<Request>(bytes)
  const { operation, documents, marks, waitMs } = request
  const isValid = typeof operation === 'string' && isNames(documents) && Array.isArray(marks) && Number(waitMs) >= 0
  return isValid ? (request as Request) : undefined
}

export function decodeResponse(bytes: Uint8Array): Response | undefined {
  const response = parse<Response>(bytes)
  return isNames(response.lacking) ? (response as Response) : undefined
}

function parse<T>({ buffer, byteOffset, length }: Uint8Array): Partial<T> {
  try {
    return Object(JSON.parse(Buffer.from(buffer, byteOffset, length).toString())) as Partial<T>
  } catch {
    // The callers refuse a message without properties.
    return {}
  }
}

function isNames(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((name) => typeof name === 'string')
}
