/** The metrics of a catalog. The table in `docs/reference/metrics.md` is generated from this list. */
import { type Instrument, instrument } from '@joinery/http'
import type { CatalogStatus } from '../types.ts'

export const catalogInstruments: readonly Instrument<CatalogStatus>[] = [
  instrument('joinery_catalog_entries', 'Entries, by type (snapshots, images).', ({ entries }) => entries, 'type'),
  instrument('joinery_catalog_consumers', 'Consumers that have fetched deltas.', ({ consumers }) => consumers),
  instrument(
    'joinery_catalog_deltas_total',
    'Deltas received, by outcome (applied, stale, waiting, refused).',
    ({ deltas }) => deltas,
    'outcome',
  ),
]
