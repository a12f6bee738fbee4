/**
 * Conditional requests, RFC 9110 section 13. A write never ignores a condition on entity tags: if one is malformed or
 * does not apply to the resource, the write is refused.
 */
import type { MiddlewareHandler } from 'hono'
import type { HttpEnv } from './context.ts'
import { ConditionError, HttpError } from './errors.ts'

/** The value of a conditional header: `*`, or a list of entity tags exactly as sent. */
type Tags = '*' | readonly string[]

/** The parsed `If-Match` and `If-None-Match` headers of a request. */
export interface Conditions {
  /** The entity tags of which one must match, if the header was sent. */
  readonly ifMatch: Tags | undefined
  /** The entity tags of which none may match, if the header was sent. */
  readonly ifNoneMatch: Tags | undefined
}

type ReadHeader = (name: string) => string | undefined

/** Parses `If-Match` and `If-None-Match`. Returns undefined if neither is present. Throws `BODY_INVALID`. */
export function conditionsOf(header: ReadHeader): Conditions | undefined {
  const ifMatch = tagsOf('If-Match', header)
  const ifNoneMatch = tagsOf('If-None-Match', header)
  return ifMatch === undefined && ifNoneMatch === undefined ? undefined : { ifMatch, ifNoneMatch }
}

const TAG = /(?:W\/)?"[\x21\x23-\x7e\x80-\xff]*"/
const TAGS = new RegExp(`^${TAG.source}(?:\\s*,\\s*${TAG.source})*$`)

function tagsOf(name: string, header: ReadHeader): Tags | undefined {
  const sent = header(name)?.trim()
  if (sent === undefined || sent === '*') return sent
  if (TAGS.test(sent)) return sent.match(new RegExp(TAG, 'g')) ?? []
  throw new HttpError('BODY_INVALID', `${name} must be "*" or a list of double-quoted entity tags, as returned in ETag`)
}

/**
 * Returns the header whose condition does not hold.
 *
 * @param etag the strong entity tag of the current resource; undefined if it does not exist.
 */
export function unmetCondition(
  { ifMatch, ifNoneMatch }: Conditions,
  etag: string | undefined,
): 'If-Match' | 'If-None-Match' | undefined {
  if (ifMatch !== undefined && !names(ifMatch, etag)) return 'If-Match'
  const weakly = ifNoneMatch === '*' ? ifNoneMatch : ifNoneMatch?.map((tag) => tag.replace(/^W\//, ''))
  return weakly !== undefined && names(weakly, etag) ? 'If-None-Match' : undefined
}

function names(tags: Tags, etag: string | undefined): boolean {
  return etag !== undefined && (tags === '*' || tags.includes(etag))
}

/** Date and range conditions are ignored, as RFC 9110 requires for writes to resources with no modification date. */
const BY_TAG = ['If-Match', 'If-None-Match']

/**
 * Rejects conditional writes to resources that have no `ETag`.
 *
 * @param isTagged whether the resource at a path has an `ETag`.
 */
export function conditionGuard(isTagged: (path: string) => boolean): MiddlewareHandler<HttpEnv> {
  return async (c, next) => {
    const { method, path } = c.req
    if (method !== 'GET' && method !== 'HEAD' && method !== 'OPTIONS' && !isTagged(path)) {
      const sent = BY_TAG.find((name) => c.req.header(name) !== undefined)
      if (sent !== undefined)
        throw new ConditionError('CONDITION_UNSUPPORTED', `the ${sent} header is not supported for this write`)
    }
    await next()
  }
}
