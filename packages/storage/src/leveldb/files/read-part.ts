import { closeSync, openSync, readSync } from 'node:fs'
import type { Place } from './table.ts'

/** Reads a byte range from a file. Returns fewer bytes if the file ends within the range. */
export function readPart(path: string, { offset, size }: Place, into: Uint8Array = new Uint8Array(size)): Uint8Array {
  const file = openSync(path, 'r')
  try {
    return into.subarray(0, readSync(file, into, 0, size, offset))
  } finally {
    closeSync(file)
  }
}
