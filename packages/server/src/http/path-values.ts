/** Parses path parameters: document ids, grantees and file hashes. */
import { type HttpEnv, isDotSegment, rawSegment, segmentText } from '@joinery/http'
import type { Context } from 'hono'
import { ServerError } from '../errors.ts'
import type { HttpOptions } from './context.ts'

/** The index of `{docID}` in `/v1/docs/{docID}`. */
const DOCUMENT_SEGMENT = 2

/** The limit allows a prefix such as `group:` plus an id of 255 bytes. */
const WHO = { name: 'the name of the person, group, device or key', bytesMax: 261 }

export function whoOf(c: Context<HttpEnv>, path: string): string {
  const [, ...segments] = path.split('/')
  return segmentText(rawSegment(c, segments.indexOf('{who}')), WHO)
}

/** The index of `{hash}` in `/v1/docs/{docID}/files/{hash}`. */
const HASH_SEGMENT = 4

export function hashOf(c: Context<HttpEnv>): string {
  const hash = rawSegment(c, HASH_SEGMENT)
  if (/^[0-9a-f]{64}$/.test(hash)) return hash
  throw new ServerError('ID_INVALID', 'the file id must be a SHA-256 hash of 64 lowercase hexadecimal digits')
}

export function documentOf(c: Context<HttpEnv>, { limits }: HttpOptions): string {
  const rule = { name: 'the document id', bytesMax: limits.documentIdBytesMax }
  const id = segmentText(rawSegment(c, DOCUMENT_SEGMENT), rule)
  if (isDotSegment(id)) throw new ServerError('ID_INVALID', `the document id must not be ${JSON.stringify(id)}`)
  const state = c.get('state')
  state.about = { ...state.about, document: id }
  return id
}

const WHO_MEANING =
  'Percent-encoded `user:ID`, `group:NAME`, `node:NAME`, `key:ID`, or `*` for everybody in the tenant.'

const HASH_MEANING = 'SHA-256 of the content, hexadecimal.'

/** Returns the descriptions of the path parameters for `/openapi.json`. */
export function pathMeanings({ limits }: HttpOptions): Readonly<Record<string, string>> {
  const docID = `Percent-encoded; 1 to ${limits.documentIdBytesMax} bytes of UTF-8, no control characters, not "." or "..".`
  return { docID, who: WHO_MEANING, hash: HASH_MEANING }
}
