// Exported first so that bundlers emit core's modules in the order of its index, which compresses better.
export { applyOperation, type OperationContext } from './ops/apply-operation.ts'

// The remaining exports are in alphabetical order.

export { DamagedStoreError, MissingDriverError, StoreError, type StoreErrorCode } from './errors.ts'
export {
  type ListedValue,
  type ListQuery,
  type ListValues,
  type PlainValue,
  readListQuery,
} from './lists/list-query.ts'
export { encodeListUpdate, type ListUpdate, type Snippet } from './lists/list-update.ts'
export { plainValueOf } from './lists/plain-value.ts'
export { RemoteList } from './lists/remote-list.ts'
export { applyToDocument, documentValue, putDocument, ROOT_FIELD, rootOf } from './ops/document-operations.ts'
export { OperationError, type OperationErrorCode } from './ops/errors.ts'
export { IdList, type IdSource } from './ops/id-list.ts'
export {
  type DocumentType,
  documentTypes,
  type LaterType,
  type Operation,
  type OperationType,
  operationType,
  type StampContext,
} from './ops/operation.ts'
export type { SeenIds } from './ops/sequence-operations.ts'
export { writeValue } from './ops/write-value.ts'
export { cursorAfter, idOfCursor } from './ports/cursor.ts'
export { type DamagedRecord, DamagedRecordError } from './ports/damaged-record.ts'
export type { FileStore, StoredPiece } from './ports/file-store.ts'
export type { MemoryPressure } from './ports/memory-pressure.ts'
export { boundValue, ownValuePrefix, requireFinished, setBoundValue, unfinishedValue } from './ports/own-values.ts'
export {
  blocksOf,
  readConsistently,
  readContent,
  readLog,
  type StoredContent,
} from './ports/read-document.ts'
export type {
  Commit,
  DocumentHead,
  DocumentKey,
  ImportOptions,
  ListOptions,
  LogEntry,
  LogOptions,
  NewEntry,
  OnDamaged,
  Page,
  PageOptions,
  Receipt,
  Store,
  StoredDocument,
  StoredSnapshot,
  StoredUse,
  StoreEvent,
  StoreIdentity,
} from './ports/store.ts'
export { ClientSession } from './session/client/client-session.ts'
export { FollowedDocument, type FollowedOptions } from './session/client/followed-document.ts'
export { RemoteDocument } from './session/client/remote-document.ts'
export type {
  FollowedEvents,
  FollowState,
  LocalDocument,
  Position,
  RemoteOptions,
  StoredThere,
} from './session/client/remote-types.ts'
export type { Outgoing, PendingChange } from './session/client/send-window.ts'
export type {
  SyncSessionOptions,
  SyncSessionOptions as ClientSessionOptions,
} from './session/client/session-options.ts'
export { SyncSession } from './session/client/sync-session.ts'
export { AuthorBoard } from './session/server/author-board.ts'
export { Budget } from './session/server/budget.ts'
export { Channel } from './session/server/channel.ts'
export { Feed, type FeedEntry, type FeedsKept, type FeedUpdate, type Follower } from './session/server/feed.ts'
export type {
  CatchUp,
  HostedAccess,
  HostedDocument,
  HostedList,
  Opened,
  Principal,
  SessionHost,
  Submission,
  TellDocuments,
  Verdict,
} from './session/server/ports.ts'
export { PresenceBoard } from './session/server/presence-board.ts'
export {
  type RefusedDocument,
  ServerSession,
  type ServerSessionOptions,
  type SessionObserver,
} from './session/server/server-session.ts'
export { type SessionBudgets, sessionBudgets } from './session/server/session-budgets.ts'
export { TokenBucket } from './session/server/token-bucket.ts'
export { type Compression, Packer } from './session/wire/compression.ts'
export { decodeClientFrame, decodeServerFrame, encodeFrame } from './session/wire/frame-codec.ts'
export type {
  AckLevel,
  AuthorName,
  ClientFrame,
  Frame,
  From,
  Hello,
  Known,
  Listed,
  ListedDocument,
  Peers,
  Resume,
  ServerFrame,
  Subscribe,
  Welcome,
} from './session/wire/frames.ts'
export { features, kinds, protocolVersion } from './session/wire/frames.ts'
export { credentialBytesMax, type SessionLimits, sessionLimits, textBytesMax } from './session/wire/limits.ts'
export type { Link, LinkClose, Scheduler } from './session/wire/link.ts'
export { type RefusalCode, refusalCodes, SessionRefusal } from './session/wire/refusal.ts'
export type { AccessState } from './session/wire/roles.ts'
export { everythingAllowed, includesRole, type Role, roles, strongestRole } from './session/wire/roles.ts'
