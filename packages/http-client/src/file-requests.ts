/** Single requests about a file of a document. Files travel in parts, so that a connection that breaks costs little. Pages load this when they need it. */
import { fetchWrite } from '@joinery/transport/redirects'
import type { DocumentRequestOptions } from './document-requests.ts'
import { ClientError } from './errors.ts'
import { accept, callerHeaders, unreachable, withDeadline } from './http/exchange.ts'
import { refusedError } from './http/failure.ts'
import { idProblem } from './http/id-problem.ts'

/** A file at the server. */
export interface FileAddress {
  readonly document: string
  /** SHA-256 of its content, hexadecimal. */
  readonly hash: string
  readonly size: number
  /** Of an upload: the incarnation of the document that the file was added to, if that is known. */
  readonly incarnation?: string | undefined
  /** Of an upload: the last change of each actor that the document must have. */
  readonly seen?: Readonly<Record<string, number>> | undefined
  /** Of an upload: who added the file. A cookie may have become another person's since. */
  readonly by?: string | undefined
}

/** How much of a file the server has. */
export interface Received {
  readonly received: number
  readonly complete: boolean
  /** Of the store that has it. */
  readonly storeId: string
  /** Of the document that gets the file, if it exists. */
  readonly incarnation?: string
}

/** The parts of `fetch` that files need beside text. */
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

/** Problem documents and states of uploads are short. */
const answerBytesMax = 65_536

/** The media types under which the server sends files. */
const SERVED_TYPES = /^(image\/|application\/octet-stream)/

/** @param part content from a position on; without it the server only says what it has. Throws a `ClientError`. */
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
    const answer = await fetchWrite(options.fetch as unknown as FetchBytes, urlOf(file, options) + query, {
      method: 'PUT',
      headers: {
        ...callerHeaders(options),
        'Content-Type': 'application/octet-stream',
        'Content-Range': `bytes ${range}/${size}`,
      },
      signal,
      redirect: 'manual',
      ...(part && { body: part.content }),
    })
    return accept(answer, await answer.text(), answerBytesMax) as unknown as Received
  })
}

/**
 * Returns the rest of the file if the response ignores the range. Throws a `ClientError`.
 * @param to is not included.
 */
export async function readPart(
  file: FileAddress,
  { from, to }: { readonly from: number; readonly to: number },
  options: DocumentRequestOptions,
): Promise<Blob> {
  return await withDeadline(options, async (signal) => {
    const answer = await (options.fetch as unknown as FetchBytes)(urlOf(file, options), {
      method: 'GET',
      headers: { ...callerHeaders(options), ...(to > from && { Range: `bytes=${from}-${to - 1}` }) },
      signal,
      // The ETag is the expected hash, so a browser would keep a damaged part for good.
      cache: 'no-store',
    })
    if (answer.status === 206) return answer.blob()
    const body = await answer.blob()
    // A proxy may leave out the range, and a captive portal answers with a page of its own.
    const isFile = answer.status === 200 && (body.size === file.size || SERVED_TYPES.test(body.type))
    if (isFile) return body.slice(from)
    accept(answer, await body.text(), answerBytesMax)
    throw unreachable(undefined, false)
  }).catch(refuseIfDamaged)
}

/** Unlike other failures of the server, this one is permanent. */
function refuseIfDamaged(error: unknown): never {
  throw error instanceof ClientError && error.problem?.code === 'FILE_DAMAGED' ? refusedError(error.problem) : error
}

function urlOf({ document, hash }: Omit<FileAddress, 'size'>, { url }: DocumentRequestOptions): string {
  const problem = idProblem(document)
  if (problem !== undefined) throw refusedError(problem)
  return `${url.replace(/\/+$/, '')}/v1/docs/${encodeURIComponent(document)}/files/${hash}`
}
