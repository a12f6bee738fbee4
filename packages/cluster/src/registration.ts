/**
 * Publishes this node's region. The record is rechecked on every heartbeat, because a removal made while this node was
 * offline only arrives after startup. Other fields are not written: on a new disk, their current values may not have
 * been replicated yet.
 */
import { isBeingRepaired } from './view/missing-documents.ts'
import type { Records } from './view/records.ts'

export interface RegistrationOptions {
  readonly nodeId: string
  readonly region: string
  readonly nodeRecords: Pick<Records, 'get' | 'edit'>
}

export class Registration {
  readonly #options: RegistrationOptions
  /** Whether registration has succeeded. Once registered, this node lets other nodes change its region. */
  #isRegistered = false

  constructor(options: RegistrationOptions) {
    this.#options = options
  }

  async renew(): Promise<void> {
    const { nodeId, region, nodeRecords } = this.#options
    const known = nodeRecords.get(nodeId)?.region
    const isCurrent = this.#isRegistered ? known !== undefined : known === region
    try {
      if (!isCurrent) await nodeRecords.edit([nodeId], () => new Map([['region', region]]), {})
      this.#isRegistered = true
    } catch (error) {
      // Ignore the error while the nodes document is being restored from a peer. The next heartbeat retries.
      if (!isBeingRepaired(error)) throw error
    }
  }
}
