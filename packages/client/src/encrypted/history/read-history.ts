/** Turns the carrier's history, whose patches contain the envelopes, into that of the decrypted document. */
import { isReservedActor, replicaOf } from '@joinery/core'
import { idRangesOf, joinPatches } from '@joinery/core/internal/summary'
import { ClientError } from '@joinery/http-client/common'
import type { HistoryEntry, HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
import { fetchVersion } from '@joinery/http-client/internal'
import { request } from '../../requests/request.ts'
import { type Edit, Past, type Replica } from './past.ts'

type Read = (query: HistoryQuery) => Promise<HistoryPage>
type Run = [Edit, ...Edit[]]

/** Decrypts a snapshot of the carrier. */
export async function decryptVersion(replica: Replica, stored: Uint8Array, isCopy?: true): Promise<Uint8Array> {
  return (await Past.load(replica, stored, isCopy)).snapshot()
}

/** Skips pages that have nothing to show, such as those with only compaction and key log entries. */
export async function decryptHistory(replica: Replica, read: Read, query: HistoryQuery): Promise<HistoryPage> {
  const { entries: stored, next } = await read({ ...query, ids: false })
  const oldest = stored.at(-1)
  const past = await Past.load(replica, oldest && (await carrierBefore(replica, read, oldest)))
  const entries: HistoryEntry[] = []
  for (const entry of [...stored].reverse()) {
    for (const run of runsOf(await past.advance(entry.patches), query)) entries.unshift(entryOf(entry, run, query))
  }
  const visible = entries.filter(({ patches, message }) => patches.length > 0 || message !== undefined)
  if (visible.length > 0 || next === undefined) return { entries: visible, next }
  return decryptHistory(replica, read, { ...query, before: next })
}

/** Returns undefined if the entry has created the document. */
async function carrierBefore(replica: Replica, read: Read, entry: HistoryEntry): Promise<Uint8Array | undefined> {
  const { id, context } = replica.bridge.options
  const version = entry.version - entry.changes
  if (version === 0) return undefined
  try {
    return await fetchVersion(id, version, ({ method, path }) => request(context, method, path))
  } catch (error) {
    if (!(error instanceof ClientError && error.problem?.code === 'VERSION_GONE')) throw error
    // If the whole entry is still in the log, the version was not compacted: it is of a deleted document.
    const { entries } = await read({ before: entry.version + 1, limit: 1, together: entry.authors !== undefined })
    if (entries[0]?.changes !== entry.changes) throw error
    return undefined
  }
}

/** Signatures decide who wrote what, so an entry is split if the server has grouped the edits of several people. */
function runsOf(edits: readonly Edit[], { together }: HistoryQuery): Run[] {
  const runs: Run[] = []
  for (const edit of edits) {
    const run = runs.at(-1)
    const isSame = (together || run?.[0].who === edit.who) && run?.[0].header.message === edit.header.message
    if (run && isSame) run.push(edit)
    else runs.push([edit])
  }
  return runs
}

function entryOf({ version, storedAtMs, node }: HistoryEntry, run: Run, { ids, together }: HistoryQuery): HistoryEntry {
  const authorOf = ({ who, header: { actor } }: Edit) => ({
    ...(who !== undefined && { who }),
    node: isReservedActor(actor) ? node : replicaOf(actor),
  })
  const authors = [...new Map(run.map(authorOf).map((author) => [JSON.stringify(author), author])).values()]
  const [{ header }] = run
  return {
    version,
    changes: run.length,
    who: undefined,
    ...authorOf(run.at(-1) as Edit),
    madeAtMs: isReservedActor(header.actor) ? storedAtMs : Math.floor(header.timeMicros / 1000),
    storedAtMs,
    message: header.message,
    patches: joinPatches(run.flatMap(({ patches }) => patches)),
    ...(together && authors.length > 1 && { authors }),
    ...(ids && { ids: idRangesOf(run.map((edit) => edit.header)) }),
  }
}
