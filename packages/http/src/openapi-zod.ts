import { extendZodWithOpenApi } from '@hono/zod-openapi'
import * as z from 'zod'

/** Gives schemas the methods of zod-to-openapi. That library may have extended an application's copy of zod instead. */
export function extendedZod(): typeof z {
  extendZodWithOpenApi(z)
  return z
}
