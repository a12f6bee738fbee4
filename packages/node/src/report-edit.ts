import type { PlacedInput } from '@joinery/sync/placement'
import type { NodeObserver } from './observer.ts'

/** Reports the outcome of a write. An empty submission only waits for the store, so it is not reported. */
export function reportEdit(input: PlacedInput, outcome: Promise<unknown>, observer: NodeObserver = {}): void {
  const request = input.type === 'access' ? input.access : input
  if ('changes' in request && request.changes.length === 0) return
  void outcome.then(
    () => observer.edited?.('admitted'),
    () => {
      // The caller receives the error from the same promise.
      observer.edited?.('refused')
    },
  )
}
