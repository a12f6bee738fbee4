/** For cluster and catalog, which serve reads from a view of their documents. Not part of the public API. */
export type { EventSource } from './gathering/event-log.ts'
export { Follower } from './gathering/follower.ts'
export { Gatherer, type Procedure } from './gathering/gatherer.ts'
export type { Failure } from './gathering/types.ts'
export { viewPlacement } from './gathering/view-placement.ts'
export { viewTokens } from './gathering/view-tokens.ts'
export { requestTokens, servedDocuments } from './served-documents.ts'
export { type StoredDocuments, storedDocuments } from './stored-documents.ts'
