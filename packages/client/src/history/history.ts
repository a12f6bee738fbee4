/** Implements `doc.history()`. */
import { type HistoryPage, type HistoryQuery, readHistory } from '@joinery/http-client/document-requests'
import type { ClientFeature } from '../client/parts.ts'
import { type ClientContext, contentCipherOf } from '../document/context.ts'
import { withCredentials } from '../requests/with-credentials.ts'

export const history: ClientFeature = {
  handle: ({ id, context }) => ({ history: (query) => historyOf(context, id, query) }),
}

export function historyOf(context: ClientContext, id: string, query: HistoryQuery): Promise<HistoryPage> {
  const stored = (each: HistoryQuery) => withCredentials(context, (options) => readHistory(id, each, options))
  return contentCipherOf(context, id)?.history(stored, query) ?? stored(query)
}
