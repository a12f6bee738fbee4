// Exported first so that bundlers emit core's modules in the order of its index, which compresses better.
export { applyOperation, type OperationContext } from './ops/apply-operation.ts'

// The remaining exports are in alphabetical order.

export { DamagedStoreError, MissingDriverError, StoreError, type StoreErrorCode } from './errors.ts'
export { type ListQuery, type ListValues, type PlainValue, readListQuery } from './lists/list-query.ts'
export { encodeListUpdate, type ListUpdate } from './lists/list-update.ts'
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
export { AuthorBoard } from './session/author-board.ts'
export { Budget } from './session/budget.ts'
export { Channel } from './session/channel.ts'
export { ClientSession } from './session/client-session.ts'
export { type Compression, Packer } from './session/compression.ts'
export { Feed, type FeedEntry, type FeedsKept, type FeedUpdate, type Follower } from './session/feed.ts'
export { FollowedDocument, type FollowedOptions } from './session/followed-document.ts'
export { decodeClientFrame, decodeServerFrame, encodeFrame } from './session/frame-codec.ts'
export type {
  AccessState,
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
} from './session/frames.ts'
export { features, kinds, protocolVersions } from './session/frames.ts'
export { credentialBytesMax, type SessionLimits, sessionLimits, textBytesMax } from './session/limits.ts'
export type { Link, LinkClose, Scheduler } from './session/link.ts'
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
} from './session/ports.ts'
export { PresenceBoard } from './session/presence-board.ts'
export { quotaExceeded, type RefusalCode, refusalCodes, SessionRefusal } from './session/refusal.ts'
export { RemoteDocument } from './session/remote-document.ts'
export type {
  FollowedEvents,
  FollowState,
  LocalDocument,
  Position,
  RemoteOptions,
  StoredThere,
} from './session/remote-types.ts'
export { everythingAllowed, includesRole, type Role, roles, strongestRole } from './session/roles.ts'
export type { Outgoing, PendingChange } from './session/send-window.ts'
export {
  type RefusedDocument,
  ServerSession,
  type ServerSessionOptions,
  type SessionObserver,
} from './session/server-session.ts'
export { type SessionBudgets, sessionBudgets } from './session/session-budgets.ts'
export {
  SyncSession,
  type SyncSessionOptions,
  type SyncSessionOptions as ClientSessionOptions,
} from './session/sync-session.ts'
export { TokenBucket } from './session/token-bucket.ts'
