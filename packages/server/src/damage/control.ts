/** The repairs of a service, for its control socket. They check no permissions, so their key is not published. */
import type { DamagedRecordError, DocumentKey } from '@joinery/sync'

export const DAMAGE: unique symbol = Symbol('damage')

export interface DamageControl {
  /** Logs and counts a damaged record that a read has met, and repairs its document if possible. */
  noticed(error: DamagedRecordError): void
  /** Repairs a document with what is left of it. Resolves to whether it is intact then. */
  acceptLoss(key: DocumentKey): Promise<boolean>
}
