/** The offline switch. All tabs share its position, because any of them may sync a document for the others. */

import { ClientError } from '@joinery/http-client/common'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'

const KEY = 'joinery-inspector-offline'

export class OfflineSwitch {
  readonly #client: Client
  readonly #onChange: () => void
  #unblock: (() => void) | undefined

  /** @param signal reconnects this tab and stops following the others. */
  constructor(client: Client, onChange: () => void, signal: AbortSignal) {
    this.#client = client
    this.#onChange = onChange
    const follow = (): void => withStorage((storage) => this.#apply(storage.getItem(KEY) !== null))
    addEventListener('storage', ({ key }) => (key === KEY || key === null) && follow(), { signal })
    signal.addEventListener('abort', () => this.#apply(false))
    follow()
  }

  get isOffline(): boolean {
    return this.#unblock !== undefined
  }

  set(isOffline: boolean): void {
    withStorage((storage) => (isOffline ? storage.setItem(KEY, 'true') : storage.removeItem(KEY)))
    this.#apply(isOffline)
  }

  #apply(isOffline: boolean): void {
    if (isOffline === this.isOffline) return
    this.#unblock?.()
    const { attach, connections, touch } = partsOf(this.#client)
    const offline = new ClientError('CLIENT_OFFLINE', 'switched offline in the inspector')
    this.#unblock = isOffline ? attach({ offline }) : undefined
    for (const { connection } of connections.lines) connection.again()
    touch()
    this.#onChange()
  }
}

function withStorage(use: (storage: Storage) => void): void {
  try {
    use(localStorage)
  } catch (error) {
    // If the browser denies storage, the switch applies to this tab only.
    if (!(error instanceof DOMException)) throw error
  }
}
