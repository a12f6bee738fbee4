/** The endpoints that add and read the files of a document. */
import { blob } from 'node:stream/consumers'
import { unmetCondition } from '@joinery/http'
import * as z from 'zod'
import { ServerError } from '../../errors.ts'
import { addEndpoint, type Endpoints, type Input } from '../../http/endpoint.ts'
import { FileError, type FileErrorCode } from './errors.ts'
import type { DocumentFiles, FileUpload, OpenFile } from './types.ts'

const FILE = '/v1/docs/{docID}/files/{hash}'

/**
 * Ranges up to this size are read before responding, so that a damaged file causes an error response rather than a
 * broken connection. When requests keep failing, clients shrink their ranges to this size (`partBytesMin`).
 */
const READ_AHEAD_BYTES = 65_536

export function addFileRoutes(to: Endpoints<FileErrorCode>, files: DocumentFiles): void {
  addEndpoint(to, {
    method: 'put',
    handlesRetries: true,
    path: FILE,
    operationId: 'putFile',
    query: z.strictObject({
      incarnation: z.string().optional().meta({ description: 'Refuses the file for any other incarnation.' }),
      seen: z.string().optional().meta({
        description: 'Refuses the file until the document has these changes: a JSON object of counters by actor.',
      }),
      by: z.string().optional().meta({ description: 'Accepts the file only from this caller, e.g. `user:ann`.' }),
    }),
    takesBytes: true,
    refusals: [
      'UPLOAD_ELSEWHERE',
      'FILE_DIFFERS',
      'FILES_FULL',
      'LIMIT_EXCEEDED',
      'MEDIA_TYPE',
      'GONE',
      'INCARNATION_MISMATCH',
      'DOCUMENT_BEHIND',
    ],
    async handle({ caller, document, hash, content, header, query: { by, incarnation, seen } }) {
      if (by !== undefined && by !== caller.subject) {
        throw new ServerError('UNAUTHENTICATED', 'the file was added by someone other than the signed-in user')
      }
      const file = {
        hash,
        content,
        incarnation,
        seen: seen === undefined ? undefined : parseSeen(seen),
        ...rangeSent(header),
      }
      return { status: 200, body: await files.upload(caller, document, file) }
    },
  })
  addEndpoint(to, {
    method: 'get',
    path: FILE,
    operationId: 'getFile',
    query: z.strictObject({
      name: z.string().max(255).optional().meta({ description: 'The file name for browser downloads.' }),
    }),
    mediaType: 'application/octet-stream',
    refusals: ['NOT_FOUND', 'GONE', 'FILE_UNKNOWN', 'RANGE_INVALID', 'FILE_DAMAGED'],
    async handle({ caller, document, hash, query, conditions, header }) {
      const file = await files.open(caller, document, hash)
      const etag = `"${hash}"`
      // Send `no-transform`, because ranges and the hash refer to the stored bytes.
      const headers = { ETag: etag, 'Cache-Control': 'private, no-cache, no-transform' }
      const isKnown = conditions !== undefined && unmetCondition(conditions, etag) === 'If-None-Match'
      if (isKnown) return { status: 304, body: undefined, headers }
      const range = rangeAsked(header, file.size, etag)
      const { from, to } = range ?? { from: 0, to: file.size }
      await file.reserve?.()
      const content = file.read(from, to)
      return {
        status: range === undefined ? 200 : 206,
        body: to - from > READ_AHEAD_BYTES ? content : (await blob(content)).stream(),
        headers: {
          ...headers,
          ...harmless(file, query.name),
          'Accept-Ranges': 'bytes',
          'Content-Length': String(to - from),
          ...(range && { 'Content-Range': `bytes ${from}-${to - 1}/${file.size}` }),
        },
      }
    },
  })
}

function parseSeen(text: string): FileUpload['seen'] {
  try {
    return z.record(z.string(), z.int().nonnegative()).parse(JSON.parse(text))
  } catch (cause) {
    throw new ServerError('BODY_INVALID', 'expected `seen` to be a JSON map of actor ids to counters', { cause })
  }
}

/** Returns an upload's offset and file size from `Content-Range`, or from `Content-Length` for a whole file. */
function rangeSent(header: Input<unknown, unknown>['header']): Pick<FileUpload, 'from' | 'size'> {
  const encoding = header('content-encoding')
  if (encoding !== undefined && encoding.toLowerCase() !== 'identity') {
    throw new ServerError('MEDIA_TYPE', `Content-Encoding ${encoding.slice(0, 100)} is not supported for uploads`)
  }
  const range = header('content-range')
  const length = header('content-length')
  if (range === undefined && length !== undefined) return { from: 0, size: Number(length) }
  const [, first, last, size] = /^bytes (?:(\d{1,15})-(\d{1,15})|\*)\/(\d{1,15})$/.exec(range ?? '') ?? []
  const isRange = first === undefined || (Number(first) <= Number(last) && Number(last) < Number(size))
  if (size !== undefined && isRange)
    return { from: first === undefined ? undefined : Number(first), size: Number(size) }
  throw new ServerError('BODY_INVALID', 'a partial upload requires a Content-Range such as "bytes 0-999/5000"')
}

/** Returns headers that prevent an uploaded file from running as a page of this origin. */
function harmless({ imageType }: OpenFile, name: string | undefined): Readonly<Record<string, string>> {
  const kind = imageType === undefined ? 'attachment' : 'inline'
  const shown = name && `; filename*=UTF-8''${encodeURIComponent(name).replaceAll(/['()*]/g, percentEncoded)}`
  return {
    'Content-Type': imageType ?? 'application/octet-stream',
    'Content-Disposition': kind + (shown ?? ''),
    'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'; sandbox",
  }
}

const percentEncoded = (character: string): string => `%${character.charCodeAt(0).toString(16)}`

interface Range {
  readonly from: number
  /** The end offset, exclusive. */
  readonly to: number
}

/** Parses `Range`. Returns undefined to send the whole file, as for multiple ranges. Throws `RANGE_INVALID`. */
function rangeAsked(header: Input<unknown, unknown>['header'], size: number, etag: string): Range | undefined {
  const [, first = '', last = ''] = /^bytes=(\d{0,15})-(\d{0,15})$/.exec(header('range') ?? '') ?? []
  const known = header('if-range')
  if ((first === '' && last === '') || (known !== undefined && known !== etag)) return undefined
  const from = first === '' ? Math.max(0, size - Number(last)) : Number(first)
  const to = first === '' || last === '' ? size : Math.min(size, Number(last) + 1)
  if (from < to) return { from, to }
  throw new FileError('RANGE_INVALID', `the range cannot be satisfied: the file has ${size} bytes`, { extra: { size } })
}
