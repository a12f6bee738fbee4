/** In development, saving a module creates its schema and seed again, while the document is still open. */
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'

/** More frequent replacements come from rendering, not from saving files, and would never end. */
const REPLACEMENTS_PER_SECOND_MAX = 3

/** The times at which each document was recently replaced. */
const replacements = /* @__PURE__ */ new WeakMap<Client, Map<string, number[]>>()

/** Closes a document for all its holders, so that it can be opened with another schema or seed. */
export function closeOutdated(client: Client, id: string): void {
  const { context, documents } = partsOf(client)
  const nowMs = context.host.nowMs()
  const times = replacements.get(client) ?? new Map<string, number[]>()
  const recent = times.get(id)?.filter((atMs) => nowMs - atMs < 1000) ?? []
  // Leave the document open, so that `client.open` reports the conflict.
  if (recent.length >= REPLACEMENTS_PER_SECOND_MAX) return
  replacements.set(client, times.set(id, [...recent, nowMs]))
  console.warn(`Joinery: reopening "${id}" with another schema or seed. Except in a hot reload, this is an error.`)
  const open = [...documents.living].findLast((each) => each.id === id)
  while (open && documents.isOpen(id)) {
    open.close().catch(() => {
      // Ignore close errors: `client.status` reports them.
    })
  }
}
