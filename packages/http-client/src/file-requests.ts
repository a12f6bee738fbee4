/** Transfers files in parts, so that only one part is resent after a dropped connection. */
import { fetchWithinOrigin } from '@joinery/transport/redirects'
import type { DocumentRequestOptions } from './document-requests.ts'
import { ClientError } from './errors.ts'
import { accept, callerHeaders, unreachable, withDeadline } from './http/exchange.ts'
import { refusedError } from './http/failure.ts'
import { idProblem } from './http/id-problem.ts'

/** Identifies a file on the server. */
export interface FileAddress {
  readonly document: string
  /** The SHA-256 hash of the content, in hexadecimal. */
  readonly hash: string
  readonly size: number
  /** Uploads only: the document's incarnation id (which changes if it is recreated) when the file was added. */
  readonly incarnation?: string | undefined
  /** Uploads only: the version vector that the server's document must include. */
  readonly seen?: Readonly<Record<string, number>> | undefined
  /** Uploads only: the user who added the file. The session cookie may belong to someone else by now. */
  readonly by?: string | undefined
}

/** How much of a file the server has. */
export interface Received {
  readonly received: number
  readonly complete: boolean
  /** The id of the store that holds the upload. */
  readonly storeId: string
  /** The incarnation of the target document, if the document exists. */
  readonly incarnation?: string
}

/** The subset of `fetch` needed for binary transfers. */
type FetchBytes = (
  url: string,
  init: {
    readonly method: string
    readonly headers: Record<string, string>
    readonly body?: Blob
    readonly signal: AbortSignal
    readonly redirect?: 'manual'
    readonly cache?: 'no-store'
  },
) => Promise<Response>

/** A small limit suffices for error responses and upload status responses. */
const answerBytesMax = 65_536

/** The media types under which the server sends files. */
const SERVED_TYPES = /^(image\/|application\/octet-stream)/

/** Uploads one part of a file. Without `part`, only queries the upload's progress. Throws a `ClientError`. */
export async function sendPart(
  file: FileAddress,
  part: { readonly from: number; readonly content: Blob } | undefined,
  options: DocumentRequestOptions,
): Promise<Received> {
  const { incarnation, seen, by, size } = file
  const given = Object.entries({ incarnation, seen: seen && JSON.stringify(seen), by }).flatMap(([name, value]) =>
    value ? `${name}=${encodeURIComponent(value)}` : [],
  )
  const query = given.length === 0 ? '' : `?${given.join('&')}`
  const range = part === undefined ? '*' : `${part.from}-${part.from + part.content.size - 1}`
  return await withDeadline(options, async (signal) => {
    const answer = await fetchWithinOrigin(options.fetch as unknown as FetchBytes, urlOf(file, options) + query, {
      method: 'PUT',
      headers: {
        ...callerHeaders(options),
        'Content-Type': 'application/octet-stream',
        'Content-Range': `bytes ${range}/${size}`,
      },
      signal,
      ...(part && { body: part.content }),
    })
    return accept(answer, await answer.text(), answerBytesMax) as unknown as Received
  })
}

/**
 * Downloads the bytes from `from` up to, but not including, `to`. Returns the rest of the file if the response ignores
 * the range. Throws a `ClientError`.
 */
export async function readPart(
  file: FileAddress,
  { from, to }: { readonly from: number; readonly to: number },
  options: DocumentRequestOptions,
): Promise<Blob> {
  return await withDeadline(options, async (signal) => {
    const answer = await fetchWithinOrigin(options.fetch as unknown as FetchBytes, urlOf(file, options), {
      method: 'GET',
      headers: { ...callerHeaders(options), ...(to > from && { Range: `bytes=${from}-${to - 1}` }) },
      signal,
      // Bypass the cache: a corrupt part still has the expected hash as its ETag, so it would stay cached forever.
      cache: 'no-store',
    })
    if (answer.status === 206) return answer.blob()
    const body = await answer.blob()
    // A 200 may be the whole file (a proxy dropped the range) or a captive portal's page.
    const isFile = answer.status === 200 && (body.size === file.size || SERVED_TYPES.test(body.type))
    if (isFile) return body.slice(from)
    accept(answer, await body.text(), answerBytesMax)
    throw unreachable(undefined, false)
  }).catch(refuseIfDamaged)
}

/** Rethrows `FILE_DAMAGED` as `CLIENT_REFUSED`, because unlike other server errors it is permanent. */
function refuseIfDamaged(error: unknown): never {
  throw error instanceof ClientError && error.problem?.code === 'FILE_DAMAGED' ? refusedError(error.problem) : error
}

function urlOf({ document, hash }: Omit<FileAddress, 'size'>, { url }: DocumentRequestOptions): string {
  const problem = idProblem(document)
  if (problem !== undefined) throw refusedError(problem)
  return `${url.replace(/\/+$/, '')}/v1/docs/${encodeURIComponent(document)}/files/${hash}`
}
