/** Reads what a document says about its files, at present and in its history. */
import { type Doc, Struct } from '@joinery/core'
import { type Found, fieldsOf } from '@joinery/core/internal'
import type { DocumentHead, DocumentKey, Store } from '@joinery/sync'
import type { KeptVersions } from '../documents/kept-versions.ts'
import type { DocumentLoader } from '../documents/loaded-document.ts'
import { contentOf } from '../records/places.ts'
import { isRichText, richTextOf } from '../rich-text/stored.ts'
import { readTombstone } from './deletions.ts'
import type { Referrer } from './verdict.ts'

/** Changes read at a time. */
const PAGE = 250

/** Throws if the document cannot be read: that does not mean that it refers to no files. */
export async function readReferrer(
  { store, loader }: { readonly store: Store; readonly loader: Pick<DocumentLoader, 'load'> },
  key: DocumentKey,
): Promise<Referrer> {
  // Read first, so that a deletion is never combined with an older value.
  const tombstone = await readTombstone(store, key)
  const loaded = await loader.load(key)
  if (loaded === undefined) return { head: undefined, tombstone: undefined, text: '' }
  const { head, doc } = loaded
  return { head, tombstone, text: doc === undefined ? '' : referringText(doc) }
}

/**
 * Everything in which a document can refer to a file. Its snapshot is all that a new replica gets, and has every string
 * as plain UTF-8, whether it shows or not. Throws `CORE_FORMAT_UNSUPPORTED` if the document has unknown types.
 */
export function referringText(doc: Doc): string {
  const { buffer, byteOffset, length } = doc.snapshot()
  const stored = Buffer.from(buffer, byteOffset, length).toString('latin1')
  return [JSON.stringify(doc.toJSON()), stored, ...richTextsIn(doc.find([]))].join(' ')
}

/** As people read them. In the stored text, a suggested insertion can interrupt a hash. */
function* richTextsIn(found: Found): Iterable<string> {
  if (!(found instanceof Struct)) for (const child of contentOf(found)) yield* richTextsIn(child)
  else if (isRichText(found)) yield richTextOf(found).toString()
  else for (const [, field] of fieldsOf(found)) yield* richTextsIn(field)
}

/** Every run of digits that can contain a hash. */
export const hashRuns = (text: string): string[] => text.match(/[0-9a-f]{64,}/g) ?? []

export interface KeptReferences {
  readonly text: string
  /** Whether no version was added or removed since. The head of the document does not show that. */
  isCurrent(): Promise<boolean>
}

/** The same from the versions that a document keeps beyond its log. */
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

/** Whether a change after a version contains the hash, as far as the history has not been compacted. */
export async function isInHistory(store: Store, head: DocumentHead, version: number, hash: string): Promise<boolean> {
  for (let after = version; after < head.version; ) {
    const entries = await store.log(head.key, { after, limit: PAGE })
    if (entries.some(({ change }) => Buffer.from(change).includes(hash))) return true
    after = entries.at(-1)?.version ?? head.version
  }
  return false
}
