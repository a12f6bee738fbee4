/** Implements `doc.history()`. */
import type { HistoryPage, HistoryQuery, readHistory } from '@joinery/http-client/document-requests'
import type { ClientFeature } from '../client/parts.ts'
import { type ClientContext, contentCipherOf } from '../document/context.ts'
import { withCredentials } from '../requests/with-credentials.ts'

export function historyWith(read: typeof readHistory): ClientFeature {
  return { handle: ({ id, context }) => ({ history: (query) => historyOf(context, id, query, read) }) }
}

export function historyOf(
  context: ClientContext,
  id: string,
  query: HistoryQuery,
  read: typeof readHistory,
): Promise<HistoryPage> {
  const stored = (each: HistoryQuery) => withCredentials(context, (options) => read(id, each, options))
  return contentCipherOf(context, id)?.history(stored, query) ?? stored(query)
}
