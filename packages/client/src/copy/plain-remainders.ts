/** Describes what the server has of a plain document, and how each part is removed. */
import type { FieldSpecs, JsonValue } from '@joinery/core'
import { ClientError } from '@joinery/http-client/common'
import type { OpenDoc } from '../document/types.ts'
import { listVersions } from '../history/versions.ts'
import { filesIn } from './file-references.ts'

/** Data of a plain document that the server can read. */
export interface PlainRemainder {
  /** What it is. `kept-versions` are named versions and checkpoints. */
  readonly kind: 'content' | 'history' | 'files' | 'kept-versions' | 'backups'
  /** The number of kept versions, or of files that the content refers to. Otherwise, or if unknown, undefined. */
  readonly count: number | undefined
  /** A human-readable description, which says what removes the data. */
  readonly message: string
}

export async function remaindersOf<S extends FieldSpecs>(doc: OpenDoc<S>): Promise<PlainRemainder[]> {
  const until = `until "${doc.id}" is deleted`
  const [files, versions] = [filesIn(doc.toJSON() as JsonValue).length, await countVersions(doc)]
  const all: PlainRemainder[] = [
    { kind: 'content', count: undefined, message: `the content stays readable ${until}` },
    { kind: 'history', count: undefined, message: `earlier edits stay readable ${until}` },
    {
      kind: 'files',
      count: files,
      message: `its files, including earlier ones, stay readable ${until}, and for seven more days`,
    },
    { kind: 'kept-versions', count: versions, message: `named versions and checkpoints stay readable ${until}` },
    {
      kind: 'backups',
      count: undefined,
      message: 'backups, exports and delivered webhooks keep their copies until the operator removes them',
    },
  ]
  return all.filter(({ kind }) => kind !== 'kept-versions' || versions !== 0)
}

async function countVersions<S extends FieldSpecs>(doc: OpenDoc<S>): Promise<number | undefined> {
  try {
    return (await listVersions(doc)).length
  } catch (error) {
    // The conversion has succeeded, so a refusal or a lost connection only makes the number unknown.
    if (error instanceof ClientError) return undefined
    throw error
  }
}
