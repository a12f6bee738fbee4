/** Tracks open event streams, so that the policy can be re-evaluated for them. */
import type { RefusalCode } from '@joinery/sync'
import type { BaseService } from '../base-service.ts'
import { askAll } from '../policy/ask-all.ts'
import type { Caller } from '../types.ts'

export interface OpenStream {
  readonly caller: Caller
  readonly document: string
  readonly end: (code: RefusalCode) => void
}

export class Streams {
  readonly #open = new Set<OpenStream>()

  /** Registers a stream. Returns a function to call when the stream has ended. */
  add(stream: OpenStream): () => void {
    this.#open.add(stream)
    return () => this.#open.delete(stream)
  }

  /** Ends the streams that the policy now denies. A policy failure leaves them open. */
  async review({ live }: BaseService): Promise<void> {
    await askAll([...this.#open], async ({ caller, document, end }) => {
      const refusal = await live.refusal(caller, document, 'stream')
      if (refusal?.code === 'permission_denied') end('permission_denied')
    })
  }
}
