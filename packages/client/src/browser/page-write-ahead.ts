import type { ActorId } from '@joinery/core'
import { UnwrittenUpdates } from '../local/unwritten-updates.ts'
import { type PageWriteAhead, WriteBehind } from '../local/write-behind.ts'
import { localWriteAhead, updatesKey } from './local-write-ahead.ts'

/** Extends `localWriteAhead` with support for deferring writes to IndexedDB. */
export function pageWriteAhead(name: string, isGone: (actor: ActorId) => Promise<boolean>): PageWriteAhead | undefined {
  const edits = localWriteAhead(name, isGone)
  if (edits === undefined) return undefined
  const texts = localStorage
  return {
    ...edits,
    writeBehind: (tenant, id, options) =>
      new WriteBehind(options, {
        updates: new UnwrittenUpdates(texts, updatesKey(name, tenant, id)),
        put: (own) => edits.put(tenant, id, own),
        drop: (own) => edits.drop(tenant, id, own),
      }),
  }
}
