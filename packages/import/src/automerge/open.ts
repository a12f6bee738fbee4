/** Loads Automerge documents and changes. */
import type * as AutomergeModule from '@automerge/automerge'
import { ImportError } from '../errors.ts'
import type { OpenSource } from '../source.ts'
import { checkChunks, startsWithChunk } from './chunks.ts'
import { type Backend, ROOT, readMember } from './read.ts'

export type Automerge = typeof AutomergeModule

export function automergeSource(A: Automerge): OpenSource {
  return (parts, earlier) => {
    if (!parts.every(startsWithChunk)) {
      throw new ImportError('IMPORT_UNREADABLE', 'the data is not an Automerge document')
    }
    if (earlier !== undefined) requireRelated(A, parts, earlier)
    const doc = load(A, earlier === undefined ? parts : [earlier, ...parts])
    if (doc.getMissingDeps().length > 0) {
      doc.free()
      throw new ImportError('IMPORT_INCOMPLETE', 'the Automerge changes depend on changes that are missing')
    }
    return {
      names: doc.keys(ROOT),
      read: (name, location, type) => readMember(doc, ROOT, name, location, type),
      save: () => doc.save(),
      close: () => doc.free(),
    }
  }
}

/** Loads all parts at once, because `loadIncremental` ignores damaged ones. */
function load(A: Automerge, parts: readonly Uint8Array[]): Backend {
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0))
  let offset = 0
  for (const part of parts) {
    bytes.set(part, offset)
    offset += part.length
  }
  try {
    for (const part of parts) checkChunks(part, (chunk) => A.decodeChange(chunk).hash)
    return A.getBackend(A.load(bytes, { allowMissingChanges: true }))
  } catch (cause) {
    const message = `the Automerge document is truncated or damaged: ${(cause as Error).message}`
    throw new ImportError('IMPORT_UNREADABLE', message, { cause })
  }
}

/** Refuses a document that was created again from its content, since its values would replace the imported ones. */
function requireRelated(A: Automerge, parts: readonly Uint8Array[], earlier: Uint8Array): void {
  const originsOf = (bytes: readonly Uint8Array[]): string[] => {
    const doc = load(A, bytes)
    const origins = doc.getChangesMeta([]).flatMap(({ deps, hash }) => (deps.length === 0 ? [hash] : []))
    doc.free()
    return origins
  }
  const [origins, known] = [originsOf(parts), originsOf([earlier])]
  if (origins.length === 0 || known.length === 0 || origins.some((hash) => known.includes(hash))) return
  throw new ImportError('IMPORT_UNRELATED', 'the Automerge document shares no history with the one imported earlier')
}
