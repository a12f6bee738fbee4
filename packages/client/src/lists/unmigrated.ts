/** Asks the server which documents have not had a migration. */
import { refuse } from '@joinery/http-client/common'
import { type ListUpdate, RemoteList } from '@joinery/sync'
import { migrationField } from '@joinery/sync/internal'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'

export interface Unmigrated {
  readonly prefix: string
  readonly migration: string
  readonly limit: number
  /** Only ids after this one are returned. */
  readonly after?: string | undefined
}

/** Waits for a connection. Resolves to undefined if the server cannot tell. Throws `CLIENT_CLOSED`. */
export function unmigratedIds(
  client: Client,
  { prefix, migration, limit, after }: Unmigrated,
): Promise<string[] | undefined> {
  const { context, documents } = partsOf(client)
  const { session } = context
  const field = migrationField(migration)
  const query = { fields: { [field]: null }, where: { [field]: false, id: { after: after ?? '' } }, limit }
  let ids: string[] | undefined
  return new Promise((resolve, reject) => {
    const onStatus = (): void => {
      if (remote.state === 'connecting') return
      // Defer the call, because the session is in the middle of handling a frame.
      void Promise.resolve().then(() => session.unfollow(remote))
      resolve(remote.state === 'live' ? ids : undefined)
    }
    const onUpdate = ({ rows }: ListUpdate): void => {
      ids ??= rows.map(([id]) => id)
    }
    const remote: RemoteList = new RemoteList({ prefix, query }, { onUpdate, onStatus })
    session.add(remote)
    documents.closing.then(() => refuse('CLIENT_CLOSED', 'the client was closed')).catch(reject)
  })
}

export async function warnOfUnmigrated(client: Client, prefix: string, migration: string): Promise<void> {
  const asking = unmigratedIds(client, { prefix, migration, limit: 1 })
  const [id] = (await Promise.race([partsOf(client).documents.closing, asking])) ?? []
  if (id === undefined) return
  console.warn(
    `Joinery: lists of "${prefix}" lack the new fields of documents such as "${id}", which have not had the migration ` +
      `"${migration}". Run migrateDocuments() or joinery schema migrate.`,
  )
}
