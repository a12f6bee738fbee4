/**
 * Keeps the pages themselves on this device, so that they also open without a connection when nobody has opened them
 * here before.
 */
import { useCollection } from '@joinery/client/react/collection'
import { PREFIX } from '../model.ts'
import { shown } from './use-outline.ts'

/** Each takes memory while the application is open. */
const KEPT_MAX = 200

export function useKeptPages(): void {
  useCollection(PREFIX, {
    ...shown,
    where: { deletedAtMs: { exists: false } },
    limit: KEPT_MAX,
    keep: true,
  })
}
