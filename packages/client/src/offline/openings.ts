/** Detects which documents the user opens. */
import type { ClientParts } from '../client/parts.ts'
import type { Document } from '../document/documents.ts'

/** Calls `listener` for each document that stays open for `openMsMin`. Returns a function that stops watching. */
export function watchOpenings(parts: ClientParts, openMsMin: number, listener: (id: string) => void): () => void {
  const { context, documents } = parts
  const timers = new Map<Document, () => void>()
  function begin(document: Document): void {
    const { turn } = context
    const cancel = context.host.setTimer(openMsMin, () => {
      if (!turn.isOver && documents.isOpen(document.id)) listener(document.id)
    })
    timers.set(document, cancel)
  }
  function end(document: Document): void {
    timers.get(document)?.()
    timers.delete(document)
  }
  for (const document of documents.living) begin(document)
  const stops = [documents.begun.add(begin), documents.ended.add(end)]
  return () => {
    for (const stop of [...stops, ...timers.values()]) stop()
  }
}
