/**
 * The published `health` and `problem`, which have the methods of zod-to-openapi. They are separate from `schemas.ts`,
 * because that library puts all of zod into a bundle.
 */
import { z } from '@hono/zod-openapi'
import * as plain from './schemas.ts'

export const health: z.ZodType<unknown> = z.clone(plain.health).openapi('Health')
export const problem: z.ZodType<unknown> = z.clone(plain.problem).openapi('Problem')
