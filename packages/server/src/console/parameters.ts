/** Parameter schemas shared by several console endpoints. */
import { z } from 'zod'

export const wholeNumber: z.ZodType<number> = z
  .string()
  .regex(/^\d{1,9}$/, 'is not a whole number')
  .transform(Number)
