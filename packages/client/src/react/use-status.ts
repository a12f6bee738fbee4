/** A hook for the sync status and errors. */
import { useCallback, useSyncExternalStore } from 'react'
import { INERT_CLIENT_STATUS } from '../binding/inert.ts'
import { nothing } from '../binding/no-ops.ts'
import type { ClientStatus } from '../client/types.ts'
import type { DocStatus, LiveDoc } from '../document/types.ts'
import { useClient } from './provider.ts'

/** Returns the status of `doc`, or of the client if `doc` is omitted. Re-renders when it changes. */
export function useStatus(): ClientStatus
export function useStatus(doc: Pick<LiveDoc, 'status' | 'onStatus'>): DocStatus
export function useStatus(doc?: Pick<LiveDoc, 'status' | 'onStatus'>): ClientStatus | DocStatus {
  const client = useClient()
  const of = doc ?? client
  const subscribe = useCallback((listener: () => void) => of?.onStatus(listener) ?? nothing, [of])
  const read = (): ClientStatus | DocStatus => of?.status ?? INERT_CLIENT_STATUS
  return useSyncExternalStore(subscribe, read, read)
}
