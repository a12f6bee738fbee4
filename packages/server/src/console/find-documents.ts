/** Finds documents by id substring. The store has no index for this, so each request scans thousands of ids. */
import { cursorAfter } from '@joinery/sync'
import type { DocumentService } from '../document-service.ts'
import type { Caller, DocumentState } from '../types.ts'
import { consoleLimits } from './limits.ts'

export interface DocumentSearch {
  /** A case-insensitive substring of the id. An empty string matches all documents. */
  readonly text: string
  readonly cursor?: string | undefined
}

export interface DocumentsFound {
  readonly documents: readonly DocumentState[]
  readonly examined: number
  readonly cursor?: string
}

const EXAMINED_AT_ONCE = 1_000

export async function findDocuments(
  service: Pick<DocumentService, 'list'>,
  caller: Caller,
  { text, cursor: from }: DocumentSearch,
): Promise<DocumentsFound> {
  const { consolePageMax, searchedDocumentsMax } = consoleLimits
  const wanted = text.toLowerCase()
  const documents: DocumentState[] = []
  let [cursor, examined] = [from, 0]
  do {
    const limit = wanted === '' ? consolePageMax : EXAMINED_AT_ONCE
    const page = await service.list(caller, { cursor, limit })
    for (const document of page.documents) {
      examined += 1
      if (!document.id.toLowerCase().includes(wanted)) continue
      documents.push(document)
      const isLast = document === page.documents.at(-1) && page.cursor === undefined
      if (documents.length === consolePageMax && !isLast) {
        return { documents, examined, cursor: cursorAfter(document.id) }
      }
    }
    cursor = page.cursor
  } while (cursor !== undefined && examined < searchedDocumentsMax)
  return { documents, examined, ...(cursor !== undefined && { cursor }) }
}
