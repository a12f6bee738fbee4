/**
 * The published `health` and `problem`, which have the methods of zod-to-openapi. They are separate from `schemas.ts`,
 * because that library puts all of zod into a bundle.
 */
import type { ZodType } from 'zod'
import { extendedZod } from './openapi-zod.ts'
import * as plain from './schemas.ts'

export const health: ZodType<unknown> = extendedZod().clone(plain.health).openapi('Health')
export const problem: ZodType<unknown> = extendedZod().clone(plain.problem).openapi('Problem')
