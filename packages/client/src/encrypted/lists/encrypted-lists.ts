/** Takes over the lists of a client that may include encrypted documents. */
import type { ClientParts } from '../../client/parts.ts'
import type { DeviceLists } from '../../lists/device-lists.ts'
import { type ClientEncryption, replicaOfDocument } from '../client-encryption.ts'
import { loadOnline } from '../on-demand.ts'
import type { EncryptionOptions } from '../types.ts'
import { LazyList } from './lazy-list.ts'
import type { ListFinder } from './list-finder.ts'

export function encryptedLists(
  encryption: ClientEncryption,
  parts: ClientParts,
  selected: EncryptionOptions['documents'],
): DeviceLists {
  let finder: ListFinder | undefined
  async function load(): Promise<ListFinder> {
    const { listFinder } = await loadOnline()
    finder ??= listFinder({ encryption, parts, selected, replicaOf: replicaOfDocument })
    return finder
  }
  return {
    hides: encryption.isEncrypted,
    covers: (prefix) => typeof selected !== 'string' || prefix.startsWith(selected) || selected.startsWith(prefix),
    find: (request) => finder?.(request) ?? new LazyList(request, load, encryption.changed),
  }
}
