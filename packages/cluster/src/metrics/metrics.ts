import { metricsText } from '@joinery/http'
import type { ClusterStats } from '../stats.ts'
import { clusterInstruments } from './instruments.ts'

/** The source of a cluster node's `/metrics` endpoint. */
export interface ClusterMetrics {
  /** Returns the metrics in the Prometheus text format. */
  text(): Promise<string>
}

/** Creates Prometheus metrics that call `stats` on every scrape. */
export function clusterMetrics(stats: () => Promise<ClusterStats>): ClusterMetrics {
  return { text: async () => metricsText(clusterInstruments, await stats()) }
}
