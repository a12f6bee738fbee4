/** The `ack` parameter of writes to a cluster or catalog. */
import * as z from 'zod'
import type { RefusalOptions } from './errors.ts'

type Acknowledge = 'stored' | 'replicated'

export const writeQuery: z.ZodType<{ readonly ack: Acknowledge }> = z.strictObject({
  ack: z
    .enum(['stored', 'replicated'])
    .optional()
    .transform((ack) => ack ?? 'stored')
    .meta({
      type: 'string',
      enum: ['stored', 'replicated'],
      default: 'stored',
      description: 'Whether to respond once the write is durable on one node, or on two.',
    }),
})

export function editOptions({ ack }: { readonly ack: Acknowledge }): { readonly acknowledge: Acknowledge } {
  return { acknowledge: ack }
}

/** Returns the message and options of the error for a write that no second node has confirmed. */
export function unreplicated(cause: Error): [string, RefusalOptions] {
  return [
    `${cause.message}; it is stored on this node and will be replicated later`,
    { cause, extra: { stored: true } },
  ]
}
