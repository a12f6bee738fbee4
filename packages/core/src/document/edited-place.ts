/** Determines which text or register an encoded change edits, without opening the document. */
import { Reader } from '../codec/reader.ts'
import * as limits from '../limits.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Change } from './change.ts'

/** The number of zero bytes that start a list's delta when only the content of its elements changed. */
const UNCHANGED_LIST_BYTES = 5

/**
 * Returns a key for grouping successive changes into one user-visible edit. If a change edits exactly one text (at the
 * root or inside structs and lists) and otherwise only registers, the key is the text's path. If it writes only
 * registers, the key lists their paths. Returns undefined for all other changes.
 */
export function editedPlace({ bytes, payloadAt, actors }: Change): string | undefined {
  const texts: string[] = []
  const registers: string[] = []
  /** Returns whether a container's delta edits only text fields and registers. */
  const read = (reader: Reader, tag: number, path: string): boolean => {
    if (tag === tags.text) texts.push(path)
    else if (tag === tags.lww) registers.push(path)
    else if (tag === tags.struct) return readParts(reader, path, () => reader.string(limits.keyBytesMax))
    else if (tag === tags.rga && isUnchanged(reader)) {
      return readParts(reader, path, () => `${actors[reader.varint()]}:${reader.varint()}`)
    } else return false
    return true
  }
  const readParts = (reader: Reader, path: string, step: () => string): boolean => {
    for (let left = reader.varint(); left > 0; left -= 1) {
      const below = `${path}/${step()}`
      const tag = reader.byte()
      const part = reader.view(reader.varint())
      if (!read(new Reader(part), tag, below)) return false
    }
    // The revocable deletions of a list follow its elements.
    return reader.remaining === 0
  }
  if (!read(new Reader(bytes, payloadAt), tags.struct, '')) return undefined
  if (texts.length > 1) return undefined
  return texts[0] ?? registers.join()
}

/** Whether a list's delta has no insertions, deletions or moves. Advances the reader to the nested containers. */
function isUnchanged(reader: Reader): boolean {
  return reader.remaining > UNCHANGED_LIST_BYTES && reader.view(UNCHANGED_LIST_BYTES).every((byte) => byte === 0)
}
