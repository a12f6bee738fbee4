/** The documents that the user may open. */
import { useSyncExternalStore } from 'react'
import { never } from '../binding/no-ops.ts'
import { type SharedDocument, sharedDocuments } from '../lists/shared.ts'
import { useClient } from './provider.ts'

const NONE: readonly SharedDocument[] = []

/** Returns the documents that the user may open. Re-renders when access is granted or revoked. */
export function useSharedDocuments(): readonly SharedDocument[] {
  const client = useClient()
  const shared = client && sharedDocuments(client)
  const read = (): readonly SharedDocument[] => shared?.list ?? NONE
  return useSyncExternalStore(shared?.subscribe ?? never, read, read)
}
