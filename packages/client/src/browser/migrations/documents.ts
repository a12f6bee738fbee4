/** Imports one document: its whole log the first time, and afterwards only new edits, which a replica then merges. */
import { type ActorId, CoreError, isSeedActor, openChange } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import type { StoreReader } from '@joinery/storage/internal/indexeddb-reader'
import type { NewEntry } from '@joinery/sync'
import { isPending, loadRecord, loadStashed } from '../../local/load.ts'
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
} from '../../local/records.ts'
import { endGeneration } from '../../local/stored-log.ts'
import { type Bus, logLock } from '../../tabs/bus.ts'
import type { StoreInPage } from '../anchor.ts'
import { changeOf } from '../local-write-ahead.ts'
import { hashOf, type Ledger } from './ledger.ts'
import type { EarlierDocument } from './listing.ts'

interface Target extends StoreInPage {
  readonly reader: StoreReader | undefined
  readonly ledger: Ledger
  /** The document's scope in the new store. */
  readonly scope: string
}

/** Changes that a replica has to merge, and the server's updates on which they may depend. */
interface Left {
  readonly edits: readonly Uint8Array[]
  readonly updates: readonly Uint8Array[]
}

interface Copy {
  readonly record: DocRecord
  readonly log: { readonly incarnation: string; readonly entries: readonly NewEntry[] } | undefined
  readonly inLog: Left
  readonly outside: Left
  readonly stashed: readonly StashedEdit[]
}

const NOTHING: Left = { edits: [], updates: [] }
const BLANK: DocRecord = { generation: 0, actor: '' as ActorId, epoch: '', stored: 0, former: [] }
/** Stands in for an unreadable document, so that opening it reports damage instead of showing it empty. */
const DAMAGED: Copy = {
  record: BLANK,
  log: { incarnation: 'damaged', entries: [{ change: Uint8Array.of(0), attributes: '' }] },
  inLog: NOTHING,
  outside: NOTHING,
  stashed: [],
}

export async function importDocument(
  target: Target,
  document: EarlierDocument,
): Promise<'done' | 'edited' | 'damaged'> {
  const { bus, ledger, scope } = target
  const { id } = document
  const state = hashOf(document)
  if (ledger.get([scope, id]) === state) return 'done'
  const copy = await readCopy(target, document).catch((error: { code?: unknown }) => {
    if (error.code === 'STORE_DAMAGED' || error instanceof CoreError || error.code === 'CLIENT_STORAGE') return DAMAGED
    throw error
  })
  const release = await bus?.hold(logLock(scope, id))
  const isEdited = await writeCopy(target, id, copy).finally(release)
  ledger.set([scope, id], copy === DAMAGED ? '' : state)
  if (copy === DAMAGED) return 'damaged'
  if (isEdited && bus) announce(bus, scope, id)
  return isEdited ? 'edited' : 'done'
}

/** Makes open replicas and outboxes look for edits outside the log, as they do after a tab has closed. */
function announce(bus: Bus, scope: string, id: string): void {
  const messages = { [logLock(scope, id)]: { from: '', rank: 0, hasWritten: true }, outbox: { changed: [id] } }
  for (const [topic, message] of Object.entries(messages)) {
    const channel = bus.channel(topic, () => {})
    channel.post(message)
    channel.close()
  }
}

async function readCopy({ reader }: Target, document: EarlierDocument): Promise<Copy> {
  const { scope, id, doc, versions } = document
  const record = doc[0] === undefined ? BLANK : readRecord(doc[0])
  const content = record.generation in versions && (await reader?.content(documentKey(scope, id, record.generation)))
  const { head, snapshot, log = [] } = content || {}
  const entries = [...(snapshot ? [{ change: snapshot.bytes, attributes: snapshot.attributes }] : []), ...log]
  const pending = new Set(log.filter((entry) => isPending(entry, record)).map(({ change }) => change))
  return {
    record,
    log: head && { incarnation: head.incarnation, entries },
    inLog: {
      edits: [...pending],
      updates: entries.map(({ change }) => change).filter((change) => !pending.has(change)),
    },
    outside: outsideLog(document, record),
    stashed: document.parked.flatMap(readStashed),
  }
}

/** Returns what pages have written ahead of the log, and what an earlier import has left beside it. */
function outsideLog(document: EarlierDocument, { generation }: DocRecord): Left {
  const [edits = [], updates = []] = readLeft(document.left[0])
  const prefix = `${generation},`
  const current = document.updates.flatMap((text) => (text.startsWith(prefix) ? text.slice(prefix.length) : []))
  const writtenAhead = [...document.edits, ...document['page-edits']]
    .flatMap(changeOf)
    .sort((a, b) => a.timeMicros - b.timeMicros || a.first - b.first)
  return {
    edits: [...edits.flatMap(changeOf), ...writtenAhead].map(({ bytes }) => bytes),
    updates: [...updates, ...current, ...document['page-updates']].flatMap(readUpdates),
  }
}

/** Decodes the server's updates that a page has kept in `localStorage`. */
function readUpdates(text: string): Uint8Array[] {
  try {
    return text.split(',').map((update) => fromBase64(update))
  } catch {
    // Another script corrupted the value. The server will resend the updates.
    return []
  }
}

/** Returns whether the copy had new edits. The record is written last, and every step before it can be repeated. */
async function writeCopy(target: Target, id: string, copy: Copy): Promise<boolean> {
  const { store, ledger, scope } = target
  const { inLog, outside } = copy
  const isNew = (change: string) => ledger.get([id, change]) === undefined
  const unseen = ({ edits }: Left) => edits.filter((bytes) => isNew(bytes.toBase64()))
  // A seed has the same bytes in every copy, so it is never noted as imported.
  const edits = [inLog, outside].flatMap(unseen).filter((bytes) => !isSeedActor(openChange(bytes).header.actor))
  const stashed = copy.stashed.filter(({ change }) => isNew(change))
  const isEdited = edits.length + stashed.length > 0
  const current = await loadRecord(store, scope, id)
  const isFirst = !current && ledger.get([scope, id]) === undefined
  // A copy with changes that the server has lost may be the only one.
  if (!isFirst && !isEdited && !(current && copy.record.access?.lacking)) return false

  const left = isFirst ? [outside] : [inLog, outside]
  await addLeft(target, id, { edits: left.flatMap(unseen), updates: left.flatMap(({ updates }) => updates) })
  const record = current ?? { ...copy.record, generation: await startLog(target, id, isFirst ? copy.log : undefined) }
  const name = stashed.length > 0 ? await addStashed(target, id, stashed) : record.parked
  await store.setValue(recordName(scope, id), JSON.stringify({ ...record, parked: name }))
  for (const bytes of edits) ledger.set([id, bytes.toBase64()])
  for (const { change } of stashed) ledger.set([id, change])
  return isEdited
}

/** Returns the new generation. Those before it are the remains of interrupted imports. */
async function startLog({ store, scope }: Target, id: string, log: Copy['log']): Promise<number> {
  for (let generation = 0; ; generation += 1) {
    const key = documentKey(scope, id, generation)
    if (await store.head(key)) await endGeneration(store, key)
    else {
      if (log) await store.commit({ key, expectedVersion: 0, kind: 'begin', ...log })
      return generation
    }
  }
}

async function addLeft({ store, scope }: Target, id: string, { edits, updates }: Left): Promise<void> {
  if (edits.length + updates.length === 0) return
  const before = readLeft(await store.value(leftName(scope, id)))
  const lists = [edits, updates].map((added, i) => [
    ...new Set([...(before[i] ?? []), ...added.map((bytes) => bytes.toBase64())]),
  ])
  await store.setValue(leftName(scope, id), lists.join(';'))
}

/** Returns the name under which the edits are stored. It sorts before those that replicas choose. */
async function addStashed({ store, scope }: Target, id: string, edits: readonly StashedEdit[]): Promise<string> {
  const known = new Set((await loadStashed(store, scope, id)).map(({ change }) => change))
  const added = edits.filter(({ change }) => !known.has(change))
  const name = `!${hashOf(added)}`
  if (added.length > 0) await store.setValue(stashedPrefix(scope, id) + name, JSON.stringify(added))
  return name
}
