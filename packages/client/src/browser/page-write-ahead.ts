/** Extends `localWriteAhead` with what a page keeps in `localStorage` while it defers its writes to IndexedDB. */
import type { ActorId } from '@joinery/core'
import type { PageWriteAhead } from '../local/deferred-writes.ts'
import { keysIn, localWriteAhead, prefixOf } from './local-write-ahead.ts'
import { readUpdates, UnwrittenUpdates } from './unwritten-updates.ts'
import { WriteBehind } from './write-behind.ts'

export function pageWriteAhead(name: string, isGone: (actor: ActorId) => Promise<boolean>): PageWriteAhead | undefined {
  const edits = localWriteAhead(name, isGone)
  if (edits === undefined) return undefined
  const texts = localStorage
  return {
    ...edits,
    writeBehind(tenant, id, options) {
      const keyOf = (kind: 'updates' | 'ends') => prefixOf(name, kind, tenant, id) + options.copy.state.actor.id
      return new WriteBehind(options, {
        updates: new UnwrittenUpdates(texts, keyOf('updates')),
        put: (own) => edits.put(tenant, id, own),
        drop: (own) => edits.drop(tenant, id, own),
        setEnd: (end) => (end ? texts.setItem(keyOf('ends'), end.join()) : texts.removeItem(keyOf('ends'))),
      })
    },
    endOfBurst(tenant, id, actor, suffix) {
      const [burst, last] = texts.getItem(prefixOf(name, 'ends', tenant, id) + actor)?.split(',') ?? []
      return burst === suffix ? Number(last) : undefined
    },
    async updatesLeftBehind(tenant, id) {
      const prefix = prefixOf(name, 'updates', tenant, id)
      const found = new Map<string, string>()
      for (const key of keysIn(texts, prefix)) {
        if (await isGone(key.slice(prefix.length) as ActorId)) found.set(key, texts.getItem(key) ?? '')
      }
      const clear = (): void => {
        for (const [key, text] of found) if (texts.getItem(key) === text) texts.removeItem(key)
      }
      return found.size > 0 ? { updates: [...found.values()].flatMap(readUpdates), clear } : undefined
    },
  }
}
