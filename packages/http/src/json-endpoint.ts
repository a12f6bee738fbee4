/** Defines an endpoint that responds with status 200 and a JSON body. */
import * as z from 'zod'
import type { EndpointDescription } from './describe.ts'
import { addEndpoint, type Endpoint, type EndpointInput, type Endpoints } from './endpoint.ts'
import type { HttpErrorCode } from './errors.ts'

/** Extracts the parameter names from a path such as `/v1/vms/{vm}`. */
type ParameterOf<Path extends string> = Path extends `${string}{${infer Name}}${infer Rest}`
  ? Name | ParameterOf<Rest>
  : never

/** A validated request. */
export interface JsonInput<Path extends string, Query, Body> extends Omit<EndpointInput<Query, Body>, 'params'> {
  readonly params: Readonly<Record<ParameterOf<Path>, string>>
}

export interface JsonEndpoint<Path extends string, Query, Body, Code extends string>
  extends Pick<
    Endpoint<Query, Body, Code>,
    'access' | 'operationId' | 'summary' | 'description' | 'body' | 'withoutBody'
  > {
  /** The schema of the query string. By default, no query parameters are accepted. */
  readonly query?: z.ZodType<Query>
  readonly returns: z.ZodType
  /** Error codes in addition to those that every endpoint can return. */
  readonly errors?: readonly Code[]
  readonly handle: (input: JsonInput<Path, Query, Body>) => object | Promise<object>
}

const noQuery = z.strictObject({})

export function addJsonEndpoint<Path extends string, Query = unknown, Body = undefined, Code extends string = never>(
  to: Endpoints<Code>,
  route: `${'GET' | 'PUT' | 'POST' | 'DELETE'} ${Path}`,
  endpoint: JsonEndpoint<Path, Query, Body, NoInfer<Code | HttpErrorCode>>,
): void {
  const { query = noQuery as unknown as z.ZodType<Query>, returns, errors = [], handle, ...description } = endpoint
  const [method, path] = route.split(' ') as [string, Path]
  addEndpoint<Query, Body, Code>(to, {
    ...description,
    method: method.toLowerCase() as EndpointDescription<Query, Body>['method'],
    path,
    query,
    answers: { 200: { description: 'Success.', schema: returns } },
    refusals: errors,
    handle: async (input) => ({ status: 200, body: await handle(input as JsonInput<Path, Query, Body>) }),
  })
}

/** Returns the schema of the `limit` parameter, the maximum number of entries per page. */
export function pageLimit(max: number, usual: number): z.ZodType<number> {
  return z
    .string()
    .regex(/^\d{1,6}$/, `must be an integer from 1 to ${max}`)
    .transform(Number)
    .refine((n) => n >= 1 && n <= max, `must be an integer from 1 to ${max}`)
    .optional()
    .transform((n) => n ?? usual)
    .meta({ type: 'integer', minimum: 1, maximum: max, default: usual }) as never
}
