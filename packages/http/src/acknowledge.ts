/** The `ack` parameter of writes to a cluster or catalog. */
import * as z from 'zod'
import type { RefusalOptions } from './errors.ts'

type Acknowledge = 'stored' | 'replicated'

export const writeQuery: z.ZodType<{ readonly ack?: Acknowledge | undefined }> = z.strictObject({
  ack: z.enum(['stored', 'replicated']).optional().meta({
    description:
      'Whether to respond once the write is durable on one node, or on two. By default, it waits briefly for a second node while one is connected. X-Copies has the outcome.',
  }),
})

export function editOptions({ ack }: { readonly ack?: Acknowledge | undefined }): {
  readonly acknowledge?: Acknowledge
} {
  return ack === undefined ? {} : { acknowledge: ack }
}

/** Returns the message and options of the error for a write that no second node has confirmed. */
export function unreplicated(cause: Error): [string, RefusalOptions] {
  return [
    `${cause.message}; it is stored on this node and will be replicated later`,
    { cause, extra: { stored: true } },
  ]
}
