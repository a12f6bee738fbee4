/** The metrics of a cluster. The table in `docs/reference/metrics.md` is generated from this list. */
import { type Instrument, instrument } from '@joinery/http'
import type { ClusterStats } from '../stats.ts'

const define = (
  name: `joinery_cluster_${string}`,
  help: string,
  read: (stats: ClusterStats) => number,
): Instrument<ClusterStats> => instrument(name, help, read)

export const clusterInstruments: readonly Instrument<ClusterStats>[] = [
  define('joinery_cluster_vms', 'Virtual machines.', ({ cluster }) => cluster.vms),
  define('joinery_cluster_nodes', 'Nodes that are registered or send heartbeats.', ({ cluster }) => cluster.nodes),
  define('joinery_cluster_nodes_alive', 'Nodes with a recent heartbeat.', ({ cluster }) => cluster.nodesAlive),
  define('joinery_cluster_assignments', 'Virtual machines assigned to a node.', ({ cluster }) => cluster.assignments),
  define('joinery_cluster_conflicts', 'Fields with concurrent writes.', ({ cluster }) => cluster.conflicts),
  define(
    'joinery_cluster_conflicts_seen_total',
    'Fields that have had concurrent writes since startup.',
    ({ cluster }) => cluster.conflictsSeen,
  ),
  define(
    'joinery_cluster_comparisons_total',
    'Anti-entropy comparisons started by this node.',
    ({ antiEntropy }) => antiEntropy.total,
  ),
  define(
    'joinery_cluster_comparison_failures_total',
    'Anti-entropy comparisons that the peer did not answer.',
    ({ antiEntropy }) => antiEntropy.failed,
  ),
  define(
    'joinery_cluster_syncs_total',
    'Differences with other nodes that were found and resolved.',
    ({ antiEntropy }) => antiEntropy.succeededSyncs,
  ),
  define(
    'joinery_cluster_sync_seconds_total',
    'Total time spent out of sync before differences were resolved.',
    ({ antiEntropy }) => antiEntropy.averageSeconds * antiEntropy.succeededSyncs,
  ),
  define(
    'joinery_cluster_differs_seconds',
    'How long this node has been out of sync, or another one unreachable; 0 if it is in sync.',
    ({ antiEntropy }) => antiEntropy.differsSeconds,
  ),
  define('joinery_cluster_causal_pending', 'Changes waiting for a missing dependency.', ({ causal }) => causal.pending),
  define('joinery_cluster_pushes_total', 'Changes sent to a peer for the first time.', ({ gossip }) => gossip.pushed),
  define(
    'joinery_cluster_push_repeats_total',
    'Changes resent because the peer did not acknowledge them.',
    ({ gossip }) => gossip.repeated,
  ),
  define('joinery_cluster_duplicates_total', 'Changes received more than once.', ({ gossip }) => gossip.duplicates),
]
