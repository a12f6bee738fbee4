/**
 * Shows the server's collector which files are in use. Each envelope has its own list, which is removed with it, so no
 * device relies on an entry that another one may be removing.
 *
 * Earlier releases set `true` under a file's hash, and rely on that entry when they refer to the file again, even
 * offline. Those entries therefore stay.
 */
import { batches } from '@joinery/core/internal'
import { type Carrier, ENVELOPES, FILES, idOf, keyOf } from '../content/carrier.ts'
import type { Part } from '../content/parts.ts'
import { filesOf } from './references.ts'

/** Keeps each value below `limits.valueBytesMax`. */
const HASHES_MAX = 10_000

interface FileList {
  readonly key: string
  readonly envelope: string
  readonly hashes: readonly unknown[]
}

export function fileLists(root: Carrier): FileList[] {
  return root[FILES].keys().flatMap((key) => {
    const hashes = root[FILES].getLww(key)
    return Array.isArray(hashes) ? { key, envelope: idOf(key), hashes } : []
  })
}

/** Lists the files of an envelope that the same change adds. */
export function listFiles(root: Carrier, document: string, envelope: string, part: Part): void {
  for (const [index, hashes] of [...batches(filesOf(document, part), HASHES_MAX)].entries()) {
    root[FILES].setLww(keyOf(envelope, index), hashes)
  }
  if (part.kind !== 'snapshot') return
  // Earlier releases remove an envelope without its list.
  for (const { key, envelope } of fileLists(root)) if (!root[ENVELOPES].has(envelope)) root[FILES].remove(key)
}
