/** The importer's own replica of a document, which holds what was imported and none of the later edits. */
import { actorId, CoreError, Doc, encodeUtf8, HybridClock, type ReplicaId, replicaId } from '@joinery/core'
import { FORMAT } from '@joinery/core/internal'
import { sha256 } from '@joinery/core/sha256'
import { ImportError } from './errors.ts'
import { type Content, EMPTY, type OpenSource, type Roots, readContent } from './source.ts'
import { type MapValue, mapOf } from './value.ts'
import { verify } from './verify.ts'
import { writeFields } from './write.ts'

export const IMPORT_REPLICA: ReplicaId = replicaId('joinery-import')

const EPOCH_BYTES = 12

/** What a later import of the same document needs. */
export interface ImportState {
  /** The merge of all sources imported so far. */
  readonly saved: Uint8Array
  /** The types of the roots, which later imports keep. */
  readonly roots: Roots
  /** The changes made so far, at most one per import. */
  readonly changes: readonly Uint8Array[]
}

export interface ImportStep {
  readonly open: OpenSource
  readonly parts: readonly Uint8Array[]
  readonly roots: Roots
  readonly incarnation: string
  readonly earlier?: ImportState | undefined
}

/** Merges a source with what was imported earlier, and adds a change for the difference. Throws `ImportError`. */
export function advance(step: ImportStep): ImportState & Content {
  const { open, parts, roots: chosen, incarnation, earlier } = step
  const roots = withEarlier(chosen, earlier?.roots ?? new Map())
  const content = readContent(open(parts, earlier?.saved), roots)
  const before = earlier ? withCleared(readContent(open([earlier.saved]), earlier.roots), earlier) : mapOf([])
  const fields = withCleared(content, earlier)
  const changes = [...(earlier?.changes ?? [])]
  const doc = new Doc({ actor: actorFor(fields, changes.length), incarnation, copies: true })
  for (const change of changes) doc.apply(change)
  try {
    // An empty document needs a change too, which marks it as imported.
    const change = doc.change(() => writeFields(doc, before, fields), { evenIfEmpty: earlier === undefined })
    if (change !== undefined) changes.push(change)
  } catch (cause) {
    if (!(cause instanceof CoreError)) throw cause
    throw new ImportError('IMPORT_UNSUPPORTED', `the document cannot be stored: ${cause.message}`, { cause })
  }
  verify(doc, fields)
  const skipped = [...roots].filter(([, type]) => type === 'skip')
  const written = [...fields.entries].map(([name, { kind }]) => [name, kind] as const)
  return { ...content, fields, changes, roots: new Map([...skipped, ...written]) }
}

function withEarlier(chosen: Roots, earlier: Roots): Roots {
  for (const [name, type] of earlier) {
    if (type === 'skip' || (chosen.get(name) ?? type) === type) continue
    throw new ImportError('IMPORT_UNSUPPORTED', `the root "${name}" was imported as ${type}, which cannot be changed`)
  }
  return new Map([...earlier, ...chosen])
}

/** A field cannot be removed, so a root that the source has deleted becomes empty. */
function withCleared({ fields: { entries } }: Content, earlier: ImportState | undefined): MapValue {
  const cleared = [...(earlier?.roots ?? [])].flatMap(([name, type]) =>
    type === 'skip' || entries.has(name) ? [] : [[name, EMPTY[type]] as const],
  )
  return mapOf([...entries, ...cleared])
}

/**
 * Derives the actor from the content, so that repeating an import yields the same change. Its clock stands in 1970, so
 * that a value written in Joinery wins over one that is imported later. The format is included, because a name must
 * never stand for two encodings.
 */
function actorFor({ json }: MapValue, step: number): Doc['actor'] {
  const epoch = sha256(encodeUtf8(JSON.stringify([step, json, FORMAT]))).subarray(0, EPOCH_BYTES)
  return { id: actorId(IMPORT_REPLICA, epoch), clock: new HybridClock(() => step + 1) }
}
