/** The metrics of an agent. The table in `docs/reference/metrics.md` is generated from this file. */
import type { AgentStatus } from '../status.ts'

export interface NatsKvInstrument {
  readonly name: string
  readonly type: 'counter' | 'gauge'
  readonly help: string
  readonly read: (status: AgentStatus) => number
}

type Row = readonly [name: string, help: string, read: NatsKvInstrument['read']]

const rows: readonly Row[] = [
  ['ready', 'Whether the agent can replicate the bucket: 1 or 0.', ({ trouble }) => (trouble ? 0 : 1)],
  ['standby', 'Whether the agent waits for another one to stop: 1 or 0.', ({ isStandby }) => (isStandby ? 1 : 0)],
  ['clock', 'Lamport time of the bucket.', ({ clock }) => clock],
  ['keys', 'Keys with a value.', ({ keys }) => keys],
  ['tombstones', 'Deleted keys.', ({ tombstones }) => tombstones],
  ['pending', 'Operations waiting to be read.', ({ pending }) => pending],
  ['ack_pending', 'Operations being applied.', ({ ackPending }) => ackPending],
  ['lag', 'Operations from other sites that have not been fetched yet.', ({ lag }) => lag],
  ['peers', 'Other sites with a live agent.', ({ peers }) => peers.filter((peer) => peer.isThere).length],
  [
    'peers_silent',
    'Other sites whose agent has fallen silent.',
    ({ peers }) => peers.filter((peer) => !peer.isThere).length,
  ],
  [
    'peers_differing',
    'Other sites whose bucket differed from this one at their last heartbeat.',
    ({ peers }) => peers.filter((peer) => !peer.isEqual).length,
  ],
  ['breaks_total', 'Lost connections to NATS.', ({ breaks = 0 }) => breaks],
  ['applied_total', 'Operations written to the bucket.', ({ operations }) => operations.applied],
  ['known_total', 'Operations whose result was already in the bucket.', ({ operations }) => operations.known],
  ['beaten_total', 'Operations superseded by a later write.', ({ operations }) => operations.beaten],
  [
    'settled_total',
    'Ties resolved between different writes with the same timestamp.',
    ({ operations }) => operations.settled,
  ],
  ['malformed_total', 'Malformed messages.', ({ operations }) => operations.malformed],
  ['foreign_total', 'Operations addressed to other buckets.', ({ operations }) => operations.foreign],
  ['refused_total', 'Failed attempts to write an operation to the bucket.', ({ operations }) => operations.refused],
  [
    'kept_total',
    'Writes that were not replicated because the value is too large or the key is unsupported.',
    ({ kept }) => kept,
  ],
  ['overrides_total', 'Writes overridden by a concurrent write.', ({ overrides }) => overrides],
]

export const natsKvInstruments: readonly NatsKvInstrument[] = rows.map(([name, help, read]) => ({
  name: `joinery_nats_kv_${name}`,
  type: name.endsWith('_total') ? 'counter' : 'gauge',
  help,
  read,
}))
