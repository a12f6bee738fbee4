/**
 * An editable export carries a short hash of each value. After its version has been compacted, the hashes still tell
 * which side has changed a value: the file, the document or both.
 */
import { canonicalJson } from '../codec/canonical-json.ts'
import type { JsonValue } from '../codec/json.ts'
import { hashOf } from '../revocable/features/entries.ts'

/** The values of a feature or node, by name. */
export type Cells = ReadonlyMap<string, JsonValue>

export const FINGERPRINT_LENGTH = 5
/** Ends a list that had no room for all values. */
const CUT = '-'

export function shortHash(value: unknown, length: number): string {
  return hashOf(canonicalJson(value)).slice(-length).padStart(length, '0')
}

const fingerprintOf = (name: string, value: JsonValue): string => shortHash([name, value], FINGERPRINT_LENGTH)

export function formatFingerprints(cells: Cells, lengthMax: number = Number.POSITIVE_INFINITY): string {
  const all = [...cells].flatMap(([name, value]) => (value === null ? [] : fingerprintOf(name, value)))
  if (all.length * FINGERPRINT_LENGTH <= lengthMax) return all.join('')
  return all.slice(0, Math.floor((lengthMax - CUT.length) / FINGERPRINT_LENGTH)).join('') + CUT
}

/** Who has changed a value that differs between a file and a document. */
export type Editor = 'file' | 'document' | 'both'

/** Null stands for an absent value. Where the fingerprints were cut, an unknown value counts as changed by both. */
export function editorOf(fingerprints: string, name: string, stored: JsonValue, filed: JsonValue): Editor {
  const wasExported = (value: JsonValue): boolean => {
    const wanted = fingerprintOf(name, value)
    for (let at = 0; at < fingerprints.length; at += FINGERPRINT_LENGTH) {
      if (fingerprints.startsWith(wanted, at)) return true
    }
    return false
  }
  if (wasExported(stored)) return 'file'
  if (wasExported(filed)) return 'document'
  if (fingerprints.endsWith(CUT)) return 'both'
  // As in any merge, a value that one side has written survives its removal by the other.
  if (stored === null) return 'file'
  return filed === null ? 'document' : 'both'
}
