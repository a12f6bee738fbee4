/** Reads what other tabs have stored. The caller holds the document's lock. */
import type { FieldSpecs } from '@joinery/core'
import { checksum32 } from '@joinery/core/internal'
import type { NewEntry, Store } from '@joinery/sync'
import { readContent, readLog } from '@joinery/sync/internal/device'
import type { Persistence } from '../document/persistence.ts'
import { loadStashed } from '../local/load.ts'
import { localChange } from '../local/pending-changes.ts'
import { leftName } from '../local/records.ts'
import { isSame, type ReadOn, type StoredDocument } from '../local/stored-document.ts'
import { absorb } from './absorb.ts'

export async function readOn<S extends FieldSpecs>(
  member: Persistence<S>,
  ...[stored, record, head]: Parameters<ReadOn>
): Promise<boolean> {
  const { copy, scope, options, events } = member
  const { store } = stored
  const { version = 0, snapshotVersion = 0, incarnation } = head ?? {}
  const content =
    head && snapshotVersion > stored.version
      ? await readContent(store, head)
      : { snapshot: undefined, log: head ? await readLog(store, head, { after: stored.version }) : [] }
  const stashed = record?.parked === stored.record?.parked ? undefined : await loadStashed(store, scope, options.id)
  const { snapshot, log } = content ?? {}
  const [oldest] = copy.state.pending
  if (!log || !absorb(copy, { snapshot, log, record, incarnation }, options.context.nodeId)) return false
  member.hear(record, stashed)
  if (oldest && !copy.state.pending.includes(oldest)) events.onDelivered()
  if (snapshotVersion > stored.snapshotVersion) stored.restart(snapshotVersion)
  stored.advance(log)
  stored.version = version
  // This replica may be about to write the same entries, such as an update that every tab has received.
  for (const entry of log) {
    stored.seen ??= entrySet()
    stored.seen.add(entry)
  }
  return true
}

/** Makes the round merge the edits that closed tabs have left outside the log, unless the replica has them all. */
export async function collect<S extends FieldSpecs>(member: Persistence<S>, store: Store): Promise<void> {
  const { copy, scope, log } = member
  const { id, context } = member.options
  const left = (await context.writeAhead?.leftBehind(scope, id))?.map((each) => localChange(each, 0, 'made')) ?? []
  const imported = await store.value(leftName(scope, id))
  if (imported || left.some(({ actor, last }) => copy.state.doc.known(actor) < last)) member.leftBehind = 'found'
  else if (left.length > 0) void log.write().then(() => copy.dropWrittenAhead(left))
}

function entrySet(): NonNullable<StoredDocument['seen']> {
  const changes = new Map<string, Uint8Array>()
  const keyOf = ({ change, attributes }: NewEntry): string => attributes + checksum32(change)
  return {
    add: (entry) => changes.set(keyOf(entry), entry.change),
    has(entry) {
      const change = changes.get(keyOf(entry))
      return !!change && isSame(change, entry.change)
    },
  }
}
