import { metricsText } from '@joinery/http'
import type { ClusterStats } from '../stats.ts'
import { clusterInstruments } from './instruments.ts'

export interface ClusterMetrics {
  /** Returns the metrics in the Prometheus text format. */
  text(): Promise<string>
}

export function clusterMetrics(stats: () => Promise<ClusterStats>): ClusterMetrics {
  return { text: async () => metricsText(clusterInstruments, await stats()) }
}
