/** Creates the lists of a client. Those with the same prefix and fields share their rows. */
import type { ClientParts } from '../../client/parts.ts'
import type { DeviceLists, ListRequest } from '../../lists/device-lists.ts'
import { compareSoon } from '../restore/stored-documents.ts'
import type { EncryptionOptions } from '../types.ts'
import { BackgroundReader } from './background-reader.ts'
import { DeviceList } from './device-list.ts'
import { RowSource } from './row-source.ts'
import type { ListEncryption, ReplicaOf } from './types.ts'

export type ListFinder = DeviceLists['find']

interface FinderOptions {
  readonly encryption: ListEncryption
  readonly parts: ClientParts
  readonly selected: EncryptionOptions['documents']
  readonly replicaOf: ReplicaOf
}

export function listFinder({ encryption, parts, selected, replicaOf }: FinderOptions): ListFinder {
  const { isEncrypted } = encryption
  const { documents } = parts
  const reader = new BackgroundReader(parts, replicaOf)
  const sources = new Map<string, RowSource>()

  function sourceFor(request: ListRequest): RowSource {
    const { keyring } = encryption
    const name = JSON.stringify([request.prefix, request.query.fields])
    let source = sources.get(name)
    const onVanished = (ids: readonly string[]) => compareSoon(encryption.holdingsOf(keyring), ids)
    if (source?.keyring !== keyring)
      source = new RowSource({ ...request, name, documents, reader, replicaOf, isEncrypted, onVanished }, keyring)
    sources.set(name, source)
    return source
  }

  return (request) => {
    const hasPlain = typeof selected !== 'string' || !request.prefix.startsWith(selected)
    return new DeviceList({ ...request, encryption, hasPlain, source: () => sourceFor(request) })
  }
}
