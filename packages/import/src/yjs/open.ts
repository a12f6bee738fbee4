/** Decodes Yjs updates. They have no header or checksum, and Yjs reads many wrong inputs as an empty document. */
import type { Doc } from 'yjs'
import { ImportError } from '../errors.ts'
import type { OpenSource } from '../source.ts'
import { readRoot } from './read.ts'
import type { Yjs } from './xml.ts'

export function yjsSource(Y: Yjs): OpenSource {
  return (parts, earlier) => {
    const [doc = newDoc(Y), ...others] = parts.map((part) => decode(Y, part))
    for (const other of others) Y.applyUpdate(doc, Y.encodeStateAsUpdate(other))
    if (earlier !== undefined) {
      requireRelated(doc, Y.parseUpdateMeta(earlier).to)
      Y.applyUpdate(doc, earlier)
    }
    if (hasGap(doc)) throw new ImportError('IMPORT_INCOMPLETE', 'the Yjs update depends on updates that are missing')
    return {
      names: [...doc.share.keys()],
      read: (name, location, type) => readRoot(Y, doc, name, location, type),
      save: () => Y.encodeStateAsUpdate(doc),
      close: () => doc.destroy(),
    }
  }
}

/** Passes a guid, because generating one takes longer than reading a small document. */
const newDoc = (Y: Yjs): Doc => new Y.Doc({ guid: 'import' })

const hasGap = ({ store }: Doc): boolean => store.pendingStructs !== null || store.pendingDs !== null

/** Refuses a document that was created again from its content, since merging it would duplicate that content. */
function requireRelated(doc: Doc, earlier: ReadonlyMap<number, number>): void {
  const clients = [...doc.store.clients.keys()]
  if (hasGap(doc) || clients.length === 0 || earlier.size === 0 || clients.some((client) => earlier.has(client))) return
  throw new ImportError('IMPORT_UNRELATED', 'the Yjs document shares no history with the one imported earlier')
}

/** Applies an update to a new document, in the encoding that accounts for all its bytes. */
function decode(Y: Yjs, part: Uint8Array): Doc {
  // Copy the bytes: Yjs reads past the end of a view into its buffer.
  const arr = new Uint8Array(part)
  let cause: unknown
  // Every V2 update begins with a zero.
  for (const read of arr[0] === 0 ? [Y.readUpdate, Y.readUpdateV2] : [Y.readUpdate]) {
    const [doc, decoder] = [newDoc(Y), { arr, pos: 0 }]
    try {
      read(decoder, doc)
      // The only valid empty updates are those that Yjs writes.
      const isEmpty = doc.store.clients.size === 0 && !hasGap(doc)
      if (decoder.pos === arr.length && (!isEmpty || isEmptyUpdate(Y, doc, arr))) return doc
    } catch (error) {
      cause = error
    }
  }
  throw new ImportError('IMPORT_UNREADABLE', 'the data is not a Yjs update, or is truncated or damaged', { cause })
}

function isEmptyUpdate(Y: Yjs, empty: Doc, bytes: Uint8Array): boolean {
  return [Y.encodeStateAsUpdate(empty), Y.encodeStateAsUpdateV2(empty)].some((each) => each.join() === bytes.join())
}
