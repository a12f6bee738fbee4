/** The hooks through which a feature takes part in a client. */
import type { ClientStatus } from './types.ts'

export interface ClientFeature {
  /** The storage is not read for a new handle until the result has resolved. */
  beforeOpen?(id: string): Promise<void> | undefined
  /** A document is not removed from the device until the result has resolved. */
  beforeRemove?(id: string): Promise<void> | undefined
  /** `client.forget` waits for the result. */
  onForget?(id: string, forgotten: Promise<void>): Promise<void>
  /** Called when the connection or the user may have changed. */
  onConnection?(): void
  /** Returns counts to add to the client's. */
  status?(): Partial<Pick<ClientStatus, 'pending' | 'refused' | 'uploads'>>
  /** The storage stays open until the result has resolved. */
  close?(): Promise<void>
}
