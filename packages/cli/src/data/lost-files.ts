/**
 * How an archive names the files that it lacks. Damage is found only while files are read, after the values, so each
 * note is a last piece. The archive keeps its format, and earlier releases restore a note as a harmless stray piece.
 */
import type { DamagedFile, FilePiece } from '@joinery/server'

const NOTES = 'joinery-left-out/'

export interface LostFile extends DamagedFile {
  readonly reason: 'damaged' | 'missing'
}

export function* notesOf(damaged: readonly DamagedFile[], missing: readonly DamagedFile[]): Iterable<FilePiece> {
  for (const [reason, files] of Object.entries({ damaged, missing })) {
    for (const [index, { tenant, document, hash }] of files.entries()) {
      const bytes = Buffer.from(JSON.stringify({ tenant, document, hash, reason }))
      yield { name: `${NOTES}${reason}-${index}`, bytes }
    }
  }
}

/** Returns undefined if the piece is not a note. */
export function readNote({ name, bytes }: FilePiece): LostFile | undefined {
  return name.startsWith(NOTES) ? (JSON.parse(Buffer.from(bytes).toString()) as LostFile) : undefined
}
