/** Takes over the lists of a client that may include encrypted documents. */
import type { ClientParts } from '../../client/parts.ts'
import type { DeviceLists, ListRequest } from '../../lists/device-lists.ts'
import type { ClientEncryption } from '../client-encryption.ts'
import type { EncryptionOptions } from '../types.ts'
import { BackgroundReader } from './background-reader.ts'
import { DeviceList } from './device-list.ts'
import { RowSource } from './row-source.ts'

export function encryptedLists(
  encryption: ClientEncryption,
  parts: ClientParts,
  selected: EncryptionOptions['documents'],
): DeviceLists {
  const { isEncrypted } = encryption
  const { documents } = parts
  const reader = new BackgroundReader(parts)
  const sources = new Map<string, RowSource>()

  function sourceFor(request: ListRequest): RowSource {
    const { keyring } = encryption
    const name = JSON.stringify([request.prefix, request.query.fields])
    let source = sources.get(name)
    if (source?.keyring !== keyring)
      source = new RowSource({ ...request, name, documents, reader, isEncrypted }, keyring)
    sources.set(name, source)
    return source
  }

  return {
    hides: isEncrypted,
    covers: (prefix) => typeof selected !== 'string' || prefix.startsWith(selected) || selected.startsWith(prefix),
    find(request) {
      const hasPlain = typeof selected !== 'string' || !request.prefix.startsWith(selected)
      return new DeviceList({ ...request, encryption, hasPlain, source: () => sourceFor(request) })
    },
  }
}
