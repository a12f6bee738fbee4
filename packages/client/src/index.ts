export {
  ClientError,
  type ClientErrorCode,
  clientErrorTable,
  type Fetch,
  type FetchAnswer,
  type Host,
  isReadOnly,
  type Problem,
  systemFetch,
  systemHost,
} from '@joinery/http-client/common'
export type { HistoryEntry, HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
export { createClient } from './client.ts'
export type {
  AskKey,
  Client,
  ClientOptions,
  ClientStatus,
  ForgetOptions,
  StorageStatus,
} from './client-types.ts'
export type {
  ChangeInfo,
  DocAccess,
  DocConnection,
  DocOf,
  DocStatus,
  DocUndo,
  EditOptions,
  LiveDoc,
  LiveDocEvent,
  OpenDoc,
  OpenOptions,
  RefusedEdit,
  RefusedEdits,
  RefusedExport,
  Undo,
  UndoGestures,
} from './document-types.ts'
export { type DocumentEvents, documentEvents, type ReceivedEvent } from './events.ts'
export { defaultLiveLimits, type LiveLimits } from './limits.ts'
export { collection } from './lists/collection.ts'
export type {
  Collection,
  CollectionOptions,
  DocumentList,
  ListItem,
  ListOptions,
  ListWhere,
  PlainField,
  ShownFields,
} from './lists/collection-types.ts'
export type { DocPresence, Presence, PresencePeer, TypedPresence } from './presence-types.ts'
export { refusalText } from './recovery/refusal-text.ts'
export { isEqual } from './select.ts'
export { type SharedDocument, type SharedDocuments, sharedDocuments } from './shared.ts'
export type { StorageProvider } from './storage-provider.ts'
export {
  deleteVersion,
  type KeptVersion,
  listVersions,
  nameVersion,
  readVersion,
  type VersionAuthor,
} from './versions.ts'
