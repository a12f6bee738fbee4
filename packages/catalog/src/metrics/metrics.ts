import { metricsText } from '@joinery/http'
import type { CatalogStatus } from '../types.ts'
import { catalogInstruments } from './instruments.ts'

/** The source of a catalog's `/metrics` endpoint. */
export interface CatalogMetrics {
  /** Returns the metrics in the Prometheus text format. */
  text(): Promise<string>
}

/** Creates Prometheus metrics that call `status` on every scrape. */
export function catalogMetrics(status: () => CatalogStatus): CatalogMetrics {
  return { text: async () => metricsText(catalogInstruments, status()) }
}
