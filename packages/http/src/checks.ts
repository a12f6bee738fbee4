/** Request validation. Errors name the invalid field. */

import type { Context } from 'hono'
import type * as z from 'zod'
import type { HttpEnv } from './context.ts'
import { HttpError } from './errors.ts'
import { objections, pointed, sentence } from './issues.ts'

/** Validates the query string against `schema`. Throws `BODY_INVALID`. */
export function checkQuery<Query>(c: Context<HttpEnv>, schema: z.ZodType<Query>): Query {
  for (const [name, values = []] of Object.entries(c.req.queries())) {
    if (values.length > 1) throw new HttpError('BODY_INVALID', `the parameter ${name} was sent ${values.length} times`)
  }
  const parsed = schema.safeParse({ ...c.req.query() })
  if (parsed.success) return parsed.data
  const all = objections(parsed.error.issues)
  throw new HttpError('BODY_INVALID', `the query is malformed: ${all.map(sentence).join('; ')}`, {
    extra: { errors: pointed(all) },
  })
}

/** Validates a value against `schema`. Throws `BODY_INVALID`. */
export function checkValue<Value>(sent: unknown, schema: z.ZodType<Value>): Value {
  const parsed = schema.safeParse(sent)
  if (parsed.success) return parsed.data
  const all = objections(parsed.error.issues)
  throw new HttpError('BODY_INVALID', all.map(sentence).join('; '), { extra: { errors: pointed(all) } })
}

/** Returns a path segment without decoding it. The router's decoder would accept invalid percent-encoding. */
export function rawSegment(c: Context<HttpEnv>, at: number): string {
  const path = c.req.url.slice(c.req.url.indexOf('/', c.req.url.indexOf('//') + 2))
  const segments = path.split(/[?#]/, 1)[0]?.split('/') ?? []
  // Skip the segments of the mount path, which the router's path does not include.
  const mounted = segments.length - c.req.path.split('/').length
  return segments[mounted + at + 1] ?? ''
}

/** Returns a header, or throws `ID_INVALID` if it is repeated: Node and a proxy might interpret it differently. */
export function singleHeader(c: Context<HttpEnv>, name: string): string | undefined {
  const sent = c.env?.incoming?.headersDistinct[name.toLowerCase()]
  if (sent !== undefined && sent.length > 1) throw new HttpError('ID_INVALID', `${name} was sent ${sent.length} times`)
  return c.env?.rawHeader?.(name) ?? c.req.header(name)
}
