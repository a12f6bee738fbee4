import type { StoreError } from '@joinery/sync'

/** A one-time signal that a store is unusable until it is reopened. */
export interface Loss {
  /** Resolves with the cause of the failure. Stays pending while the store is healthy. */
  readonly lost: Promise<StoreError>
  readonly lose: (reason: StoreError) => void
}

export function possibleLoss(): Loss {
  let lose: Loss['lose'] = () => {}
  const lost = new Promise<StoreError>((resolve) => {
    lose = resolve
  })
  return { lost, lose }
}
