import type { Client } from '@joinery/client'
import type { Store } from '@joinery/sync'
import type { Broker } from '../broker.ts'
import type { Report } from '../report.ts'
import type { Backlog } from './backlog.ts'
import type { Glitches } from './glitches.ts'

/** What all mapped documents share. */
export interface Context {
  readonly client: Client
  readonly store: Store
  readonly backlog: Backlog
  readonly broker: Broker
  readonly report: Report
  readonly glitches: Glitches
  readonly tenant: string
  readonly nodeId: string
  /** Current usage, for `fieldsMax` and `waitingBytesMax`. */
  readonly usage: { fields: number; waitingBytes: number }
}
