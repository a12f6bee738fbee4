/** Finds references to files in a document's current state and in its history. */
import { type Doc, Struct } from '@joinery/core'
import { type Found, fieldsOf } from '@joinery/core/internal'
import { linkedTermsIn } from '@joinery/core/internal/json-ld-hosts'
import type { DocumentHead, DocumentKey, Store } from '@joinery/sync'
import { contentOf } from '../../content/records/places.ts'
import { isRichText, richTextOf } from '../../content/rich-text/stored.ts'
import type { KeptVersions } from '../../documents/kept-versions.ts'
import type { DocumentLoader } from '../../documents/loaded-document.ts'
import { readTombstone } from './deletions.ts'
import type { Referrer } from './verdict.ts'

/** The number of log entries per read. */
const PAGE = 250

/** Reads a document's file references. Throws if the document is unreadable, so that its files do not look unused. */
export async function readReferrer(
  { store, loader }: { readonly store: Store; readonly loader: Pick<DocumentLoader, 'load'> },
  key: DocumentKey,
): Promise<Referrer> {
  // Read the tombstone first, so that it is never combined with an older state of the document.
  const tombstone = await readTombstone(store, key)
  const loaded = await loader.load(key)
  if (loaded === undefined) return { head: undefined, tombstone: undefined, text: '' }
  const { head, doc } = loaded
  return { head, tombstone, text: doc === undefined ? '' : referringText(doc) }
}

/**
 * Returns a string in which to search for file references. It covers the snapshot, whose bytes contain all strings
 * sent to a new replica, even hidden ones, as UTF-8. Throws `CORE_FORMAT_UNSUPPORTED` for unknown types.
 */
export function referringText(doc: Doc): string {
  const sources = [
    () => JSON.stringify(doc.toJSON()),
    () => storedText(doc),
    () => [...textsIn(doc.find([]))].join(' '),
  ]
  // Only one source is in memory at a time. The runs are copied, because a substring would retain its source.
  return sources.map((source) => Buffer.from(hashRuns(source()).join(' ')).toString()).join(' ')
}

function storedText(doc: Doc): string {
  const { buffer, byteOffset, length } = doc.snapshot()
  return Buffer.from(buffer, byteOffset, length).toString('latin1')
}

/** Yields rich texts and linked data as displayed, because in their stored form an insertion can split a hash. */
function* textsIn(found: Found): Iterable<string> {
  if (!(found instanceof Struct)) for (const child of contentOf(found)) yield* textsIn(child)
  else if (isRichText(found)) yield richTextOf(found).toString()
  else {
    for (const term of linkedTermsIn(found)) yield JSON.stringify(term)
    for (const [, field] of fieldsOf(found)) yield* textsIn(field)
  }
}

/** Returns every run of hex digits that could contain a SHA-256 hash. `{64,}` overflows the stack on a long run. */
export const hashRuns = (text: string): string[] => text.match(/[0-9a-f]{64}[0-9a-f]*/g) ?? []

export interface KeptReferences {
  readonly text: string
  /** Whether the set of saved versions is unchanged since it was read. The document's head does not track this. */
  isCurrent(): Promise<boolean>
}

/** Collects the file references in a document's kept versions. */
export async function keptReferences(
  keptVersions: KeptVersions | undefined,
  head: DocumentHead,
): Promise<KeptReferences> {
  const revision = await keptVersions?.revision(head.key)
  const runs = new Set<string>()
  for await (const doc of keptVersions?.all(head) ?? []) {
    for (const run of hashRuns(referringText(doc))) runs.add(run)
  }
  return { text: [...runs].join(' '), isCurrent: async () => revision === (await keptVersions?.revision(head.key)) }
}

/** Whether any change after `version` contains the hash. Compacted changes are not searched. */
export async function isInHistory(store: Store, head: DocumentHead, version: number, hash: string): Promise<boolean> {
  for (let after = version; after < head.version;) {
    const entries = await store.log(head.key, { after, limit: PAGE })
    if (entries.some(({ change }) => Buffer.from(change).includes(hash))) return true
    after = entries.at(-1)?.version ?? head.version
  }
  return false
}
