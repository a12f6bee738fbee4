/** Opens documents for lists, and gives way whenever the application opens or forgets one. */

import type { FieldSpecs } from '@joinery/core'
import type { ClientParts } from '../../client/parts.ts'
import type { Documents } from '../../document/documents.ts'
import type { ListRequest } from '../../lists/device-lists.ts'
import type { Bridge } from '../document/bridge.ts'
import { whenRestored } from '../document/restoring.ts'
import type { Review } from '../members/review.ts'
import type { ReplicaOf } from './types.ts'

export class BackgroundReader {
  readonly #documents: Documents
  readonly #replicaOf: ReplicaOf
  readonly #held = new Map<string, ReturnType<ListRequest['open']>>()

  constructor({ documents, attach }: ClientParts, replicaOf: ReplicaOf) {
    this.#replicaOf = replicaOf
    this.#documents = documents
    attach({ beforeUse: (id) => this.#release(id) })
  }

  /**
   * Calls `use` once the server has sent or refused the document, unless it is closed before. Returns the review of its
   * members, unless that has failed.
   */
  async read(
    id: string,
    open: ListRequest['open'],
    use: (bridge: Bridge<FieldSpecs>) => Promise<void>,
  ): Promise<Review | undefined> {
    const shared = this.#documents.isOpen(id) && [...this.#documents.living].findLast((each) => each.id === id)
    const handle = shared ? shared.facade : open(id)
    if (!shared) this.#held.set(id, handle)
    try {
      const { bridge, loaded, sharing } = this.#replicaOf(handle)
      await loaded
      await bridge.until(() => bridge.carrier.isLive || bridge.carrier.refusal !== undefined)
      if (!bridge.isClosed) await use(bridge)
      sharing.watch()
      // Closing the document would interrupt a change of its members, or its return to a restored server.
      await Promise.all([sharing.check(), whenRestored(bridge)])
      return bridge.isClosed || bridge.error || !bridge.carrier.isLive ? undefined : sharing.watch()
    } finally {
      if (!shared && this.#held.get(id) === handle) this.#release(id)
    }
  }

  #release(id: string): void {
    const handle = this.#held.get(id)
    this.#held.delete(id)
    handle?.close().catch(() => {
      // Ignore storage errors: `client.status` reports them.
    })
  }
}
