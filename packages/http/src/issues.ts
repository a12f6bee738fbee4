/** Formats schema validation errors as messages. */

import type { JsonValue } from '@joinery/core'
import { truncate } from '@joinery/core/internal'
import { placeName } from '@joinery/sync/exact-json'
import type * as z from 'zod'

type Issue = z.core.$ZodIssue

/** A validation error for one field of a request. */
export interface Objection {
  readonly path: readonly PropertyKey[]
  readonly message: string
}

/** The maximum number of validation errors to report. More would not help the caller. */
const OBJECTIONS_MAX = 10
/** Messages are truncated because they may quote the request. */
const MESSAGE_LENGTH_MAX = 300

/** Reports the issues of a nested schema that was chosen at run time. */
export function forwardIssues(
  context: z.core.$RefinementCtx,
  result: z.ZodSafeParseResult<unknown>,
  at: readonly PropertyKey[],
): void {
  if (result.success) return
  for (const issue of result.error.issues) {
    context.addIssue({ ...issue, path: [...at, ...issue.path] } as Parameters<typeof context.addIssue>[0])
  }
}

/** Converts Zod issues to validation errors. For a union, reports only the closest matching alternative. */
export function objections(issues: readonly Issue[], at: readonly PropertyKey[] = []): Objection[] {
  return issues
    .flatMap((issue) => {
      const path = [...at, ...issue.path]
      if (issue.code !== 'invalid_union' || issue.errors.length === 0)
        return [{ path, message: truncate(issue.message, MESSAGE_LENGTH_MAX) }]
      return issue.errors.map((branch) => objections(branch, path)).reduce(closer)
    })
    .slice(0, OBJECTIONS_MAX)
}

function closer(a: Objection[], b: Objection[]): Objection[] {
  const depth = (branch: Objection[]): number => Math.max(...branch.map(({ path }) => path.length))
  return depth(b) > depth(a) || (depth(b) === depth(a) && b.length < a.length) ? b : a
}

/** Formats a validation error, for example `ops[3].elem: is missing`. */
export function sentence({ path, message }: Objection): string {
  const place = placeName(path)
  return place === '' ? message : `${place}: ${message}`
}

/** Formats validation errors as the `errors` field of an RFC 9457 problem document, with JSON pointers. */
export function pointed(all: readonly Objection[]): JsonValue {
  return all.map(({ path, message }) => ({
    pointer: path.map((step) => `/${String(step).replaceAll('~', '~0').replaceAll('/', '~1')}`).join(''),
    detail: message,
  }))
}
