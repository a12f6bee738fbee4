/** Parameter schemas shared by several console endpoints. */
import * as z from 'zod'

export const wholeNumber: z.ZodType<number> = z
  .string()
  .regex(/^\d{1,9}$/, 'must be a non-negative integer of at most 9 digits')
  .transform(Number)
