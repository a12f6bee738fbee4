import { metricsText } from '@joinery/http'
import type { CatalogStatus } from '../catalog.ts'
import { catalogInstruments } from './instruments.ts'

export interface CatalogMetrics {
  /** Returns the metrics in the Prometheus text format. */
  text(): Promise<string>
}

export function catalogMetrics(status: () => CatalogStatus): CatalogMetrics {
  return { text: async () => metricsText(catalogInstruments, status()) }
}
