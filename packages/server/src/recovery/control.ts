/** The property that exposes repair methods to the control socket. Not public, as they check no permissions. */
import type { DamagedRecordError, DocumentKey } from '@joinery/sync'

/** The key of the service's repair methods. Not exported, because they check no permissions. */
export const DAMAGE: unique symbol = Symbol('damage')

/** Repairs damaged documents on behalf of the control socket. */
export interface DamageControl {
  /** Logs and counts a damaged record found by a read, and repairs its document if possible. */
  noticed(error: DamagedRecordError): void
  /** Rebuilds a document from its intact records, discarding the damaged ones. Resolves to true on success. */
  acceptLoss(key: DocumentKey): Promise<boolean>
}
