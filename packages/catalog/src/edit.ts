/** Writes to a document of the catalog. */
import type { ChangeHeader, Doc } from '@joinery/core'
import type { EditOptions, JoineryNode } from '@joinery/node'
import { ReplicationError } from '@joinery/sync/replication'
import { mapErrors } from './map-errors.ts'

/** Resolves when the change is durable. Throws `CatalogError`. */
export async function editDocument(
  node: JoineryNode,
  document: string,
  write: (doc: Doc) => void,
  options?: EditOptions,
): Promise<readonly ChangeHeader[]> {
  const edit = (): Promise<readonly ChangeHeader[]> => node.edit(document, write, options)
  return await mapErrors(
    edit().catch(async (error: unknown) => {
      if (!(error instanceof ReplicationError) || error.code !== 'REPLICATION_DAMAGED') throw error
      // Peers may have just restored the lost data. An empty submit waits until that data is durable.
      await node.submit(document, [])
      return await edit()
    }),
  )
}
