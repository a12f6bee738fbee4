/** The key of a service's repair methods, for the control socket. Not public: they check no permissions. */
import type { DamagedRecordError, DocumentKey } from '@joinery/sync'

export const DAMAGE: unique symbol = Symbol('damage')

export interface DamageControl {
  /** Logs and counts a damaged record found by a read, and repairs its document if possible. */
  noticed(error: DamagedRecordError): void
  /** Rebuilds a document from its intact records, giving up the rest. Resolves to true on success. */
  acceptLoss(key: DocumentKey): Promise<boolean>
}
