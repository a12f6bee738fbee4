import type { DocumentKey } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import type { LoadedDocument } from '../../documents/loaded-document.ts'

/**
 * Runs a task on a document under its lock. A document that is not in memory is not cached, so that reading many does
 * not evict those in use. `resident` is defined if the document is in memory.
 */
export function readUncached<A>(
  key: DocumentKey,
  { registry, loader }: Pick<ServiceParts, 'registry' | 'loader'>,
  task: (loaded: LoadedDocument | undefined, resident: LoadedDocument | undefined) => A | Promise<A>,
): Promise<A> {
  return registry.locked(key, async () => {
    const peeked = registry.peek(key)
    const resident = (await registry.isOutdated(key, peeked)) ? undefined : peeked
    return task(resident ?? (await loader.load(key)), resident)
  })
}
