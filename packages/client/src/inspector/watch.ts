/** Observes a client and its documents without opening any of them. */
import type { Client } from '../client/types.ts'
import type { Document, Documents } from '../document/documents.ts'

/** Calls `onChange` whenever something in the panel may have changed. Returns a function that unsubscribes. */
export function watch(client: Client, documents: Documents, onChange: () => void): () => void {
  const subscriptions = new Map<Document, (() => void)[]>()
  const add = (doc: Document): void => {
    subscriptions.set(doc, [doc.subscribe(onChange), doc.onStatus(onChange), doc.access.subscribe(onChange)])
    onChange()
  }
  const drop = (doc: Document): void => {
    // A closed document has already removed its listeners.
    subscriptions.delete(doc)
    onChange()
  }
  for (const doc of documents.living) add(doc)
  const own = [client.onStatus(onChange), documents.begun.add(add), documents.ended.add(drop)]
  return () => {
    for (const unsubscribe of [own, ...subscriptions.values()].flat()) unsubscribe()
    subscriptions.clear()
  }
}
