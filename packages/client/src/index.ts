// biome-ignore-all assist/source/organizeImports: bundlers keep this order, which compresses better.
export { isEqual } from './binding/select.ts'
export type { HistoryEntry, HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'
export type { Snippet } from '@joinery/sync'
export { createClient } from './create-client.ts'
export type { Client, ClientStatus, ForgetOptions } from './client/types.ts'
export { type MigrationProgress, migrateDocuments } from './lists/migrate-documents.ts'
export type { AskKey, ClientOptions } from './connection/client-options.ts'
export {
  deleteVersion,
  type KeptVersion,
  listVersions,
  nameVersion,
  readVersion,
  restoreVersion,
  type VersionAuthor,
} from './history/versions.ts'
export type { DocPresence, Presence, PresencePeer, TypedPresence } from './document/presence-types.ts'
export type {
  DocAccess,
  DocConnection,
  DocOf,
  DocStatus,
  DocUndo,
  EditOptions,
  LiveDoc,
  OpenDoc,
  OpenOptions,
  RefusedEdits,
  RefusedExport,
  Undo,
  UndoGestures,
} from './document/types.ts'
export { defaultLiveLimits, type LiveLimits } from './common/limits.ts'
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
export type {
  Collection,
  CollectionOptions,
  DocumentList,
  FieldPath,
  ListField,
  ListItem,
  ListOptions,
  ListWhere,
  PlainField,
  SearchStatus,
  ShownFields,
} from './lists/collection-types.ts'
export { type SharedDocument, type SharedDocuments, sharedDocuments } from './lists/shared.ts'
export { collection } from './lists/collection.ts'
export type { StorageStatus } from './local/storage.ts'
export type { StorageProvider } from './local/storage-provider.ts'
export type { ChangeInfo, LiveDocEvent, RefusedEdit } from './local/types.ts'
export { type DocumentEvents, documentEvents, type ReceivedEvent } from './presence/events.ts'
export { refusalText } from './recovery/refusal-text.ts'
