/** Reads everything that the device has of a document. */
import { openChange } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import type { DocumentHead, DocumentKey, LogEntry, Position, Store } from '@joinery/sync'
import { blocksOf } from '@joinery/sync/internal/device'
import {
  type DocRecord,
  documentKey,
  leftName,
  readLeft,
  readRecord,
  readStashed,
  recordName,
  type StashedEdit,
  stashedPrefix,
  storedOf,
} from './records.ts'
import type { OpenStorage, WriteAhead } from './storage-provider.ts'
import { freeGeneration, OWN, readPosition, readStored } from './stored-log.ts'

interface LoadOptions {
  readonly id: string
  readonly context: { readonly scope: string; readonly writeAhead: WriteAhead | undefined }
}

export interface LoadedReplica {
  readonly found: DocRecord | undefined
  readonly generation: number
  readonly head: DocumentHead | undefined
  /** The encoded snapshot and log entries, for `BareDoc.load`. */
  readonly parts: readonly Uint8Array[]
  /** The local changes among `parts` that the server has not stored. */
  readonly pending: readonly Uint8Array[]
  readonly position: Position | undefined
  readonly stashed: readonly StashedEdit[]
  /** Changes that closed pages left outside the log, which may already have some of them. */
  readonly leftBehind: readonly Uint8Array[]
  /** The value under `leftName`. */
  readonly imported: string | undefined
  readonly importedUpdates: readonly Uint8Array[]
}

export async function loadReplica({ store }: OpenStorage, { id, context }: LoadOptions): Promise<LoadedReplica> {
  const { scope, writeAhead } = context
  const [found, stashed, imported, writtenAhead = []] = await Promise.all([
    loadRecord(store, scope, id),
    loadStashed(store, scope, id),
    store.value(leftName(scope, id)),
    writeAhead?.leftBehind(scope, id),
  ])
  const keyOf = (generation: number): DocumentKey => documentKey(scope, id, generation)
  const generation = found?.generation ?? 0
  const stored = await readStored(store, keyOf(generation))
  // After `client.forget`, start a new generation (stored copy). The document may still exist on the server.
  const isForgotten = stored?.head.deleted
  const { snapshot, log } = stored?.content ?? { snapshot: undefined, log: [] }
  const last = log.findLast(({ attributes }) => readPosition(attributes)) ?? snapshot
  const [edits = [], importedUpdates = []] = readLeft(imported).map((list) => list.map((text) => fromBase64(text)))
  return {
    found,
    generation: isForgotten ? await freeGeneration(store, keyOf, generation + 1) : generation,
    head: isForgotten ? undefined : stored?.head,
    parts: blocksOf({ snapshot, log }),
    pending: log.filter((entry) => isPending(entry, found)).map(({ change }) => change),
    position: last && readPosition(last.attributes),
    stashed,
    leftBehind: [...edits, ...writtenAhead],
    imported,
    importedUpdates,
  }
}

export async function loadRecord(store: Store, scope: string, id: string): Promise<DocRecord | undefined> {
  const text = await store.value(recordName(scope, id))
  return text === undefined ? undefined : readRecord(text)
}

export async function loadStashed(store: Store, scope: string, id: string): Promise<StashedEdit[]> {
  return (await store.values(stashedPrefix(scope, id))).flatMap(({ value }) => readStashed(value))
}

export function isPending({ attributes, change }: LogEntry, record: DocRecord | undefined): boolean {
  if (attributes !== OWN) return false
  const { actor, first, length } = openChange(change).header
  return first + length - 1 > storedOf(record, actor)
}
