/** Opens documents for lists, and gives way whenever the application opens or forgets one. */
import type { FieldSpecs } from '@joinery/core'
import type { Documents } from '../../document/documents.ts'
import type { ListRequest } from '../../lists/device-lists.ts'
import { replicaOfDocument } from '../client-encryption.ts'
import type { Bridge } from '../document/bridge.ts'

export class BackgroundReader {
  readonly #documents: Documents
  readonly #held = new Map<string, ReturnType<ListRequest['open']>>()

  constructor(documents: Documents) {
    this.#documents = documents
    const [open, remove] = [documents.open.bind(documents), documents.remove.bind(documents)]
    documents.open = (id, schema, options) => {
      this.#release(id)
      return open(id, schema, options)
    }
    documents.remove = (id, run) => {
      this.#release(id)
      return remove(id, run)
    }
  }

  /** Calls `use` once the server has sent or refused the document, unless it is closed before. */
  async read(id: string, open: ListRequest['open'], use: (bridge: Bridge<FieldSpecs>) => Promise<void>): Promise<void> {
    const shared = this.#documents.isOpen(id) && [...this.#documents.living].findLast((each) => each.id === id)
    const handle = shared ? shared.facade : open(id)
    if (!shared) this.#held.set(id, handle)
    try {
      const { bridge, loaded } = replicaOfDocument(handle)
      await loaded
      await bridge.until(() => bridge.carrier.isLive || bridge.carrier.refusal !== undefined)
      if (!bridge.isClosed) await use(bridge)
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
