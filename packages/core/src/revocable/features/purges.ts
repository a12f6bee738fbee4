/** The deleted features of a map, for purges and for undo after them. Hosts use this without a schema. */
import type { JsonValue } from '../../codec/json.ts'
import { type Inverse, noteInverse, unrecorded } from '../../kernel/container.ts'
import type { Expiring, Hidden } from '../hidden.ts'
import { secondsOf } from '../marks.ts'
import { type Entries, type EntryMap, entriesByFeature, PURGED, UNDELETED } from './entries.ts'

/** Matches the paths that can delete a feature. */
const DELETION = /^[-~$]/
/** Matches the markers of purged features and drawings, except that of a first drawing, which reading needs. */
const MARKER = /^(\/[0-9a-z]+)?\$$/

const secondsAt = (entries: Entries, path: string): number => secondsOf(entries.writes(path)[0]?.timeMicros ?? 0)

const storedPaths = (entries: Entries): string[] => ['', ...entries.paths].filter((path) => entries.has(path))

/** Lists the deleted features, and what has been written into purged ones. */
export function hiddenFeatures(map: EntryMap): (Hidden & { readonly key: string })[] {
  return entriesByFeature(map, (path) => DELETION.test(path)).flatMap((entries) => {
    const paths = storedPaths(entries).filter((path) => path !== PURGED)
    if (entries.has('') ? !entries.isDeleted : paths.length === 0) return []
    const deletions = entries.paths.filter((path) => DELETION.test(path))
    return {
      key: entries.key,
      seconds: Math.max(...deletions.map((path) => secondsAt(entries, path))),
      isAwaited: !entries.has('') && !entries.isErased && (entries.has('!') || entries.has(UNDELETED)),
      bytes: () => JSON.stringify(paths.map((path) => entries.get(path))).length,
      purge(erases = false) {
        for (const path of paths) entries.remove(path)
        entries.set(PURGED, erases || entries.isErased)
      },
    }
  })
}

export function purgedFeatures(map: EntryMap): Expiring[] {
  return entriesByFeature(map, (path) => MARKER.test(path)).flatMap((entries) =>
    entries.paths
      .filter((path) => MARKER.test(path))
      .map((path) => ({ seconds: secondsAt(entries, path), purge: () => entries.remove(path) })),
  )
}

/** Records a copy of a feature that has just been deleted, so that undo works after its purge too. */
export function noteDeleted(entries: Entries): void {
  if (!entries.isRecorded) return
  const copy = [...new Set([...storedPaths(entries), '-'])].flatMap((path) => {
    const value = entries.get(path)
    return value === undefined ? [] : [[path, value]]
  })
  noteInverse(entries.map, 'undelete', entries.key, copy)
}

/** Call before the writes whose undo deletes a feature. That undo then records a copy for redo. */
export function noteShown(entries: Entries): void {
  noteInverse(entries.map, 'deleted', entries.key)
}

/** Reverts the records of `noteDeleted` and `noteShown`. The other records of the step delete and restore. */
export function revertDeletion([does, key, copy]: Inverse, entriesOf: (key: string) => Entries): void {
  const entries = entriesOf(key as string)
  if (does === 'deleted' && entries.isDeleted) noteDeleted(entries)
  if (does !== 'undelete' || entries.isErased) return
  noteShown(entries)
  unrecorded(entries.map, () => {
    entries.sign(UNDELETED)
    if (entries.has('')) return
    entries.remove(PURGED)
    for (const [path, value] of copy as [string, JsonValue][]) entries.restore(path, value)
  })
}
