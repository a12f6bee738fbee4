export { type ControlSocket, controlSocketPath } from '@joinery/control'
export { nodeScheduler } from '@joinery/transport/scheduler'
export type { Access, Claim } from './access/access.ts'
export type { Authenticate, Identity } from './access/authenticate.ts'
export type { KeyRecord, KeyScope } from './access/key-record.ts'
export type { TokenOptions } from './access/token-options.ts'
export type { ControlClient } from './admin/admin.ts'
export { type KeyAdmin, keyAdmin } from './admin/key-admin.ts'
export { documentShown } from './api/document-shown.ts'
export type { AppOptions } from './app.ts'
export { createApp } from './app.ts'
export type { AuditEntry, AuditedCaller, AuditLog, PermissionEvent } from './audit/audit.ts'
export { type AuditCheck, checkAuditFile } from './audit/audit-chain.ts'
export {
  type AuditFile,
  type AuditFileOptions,
  openAuditFile,
} from './audit/audit-file.ts'
export { type Backend, type BackendOptions, openBackend } from './backend.ts'
export type { Folded, FoldOptions } from './base-service.ts'
export type {
  ConnectionPage,
  ConnectionRow,
  DocumentPage,
  DocumentRow,
  KeyPage,
  LoadAnswer,
  LoadPoint,
  Quantiles,
  ReadableValue,
  ServerRow,
  ServersAnswer,
  TenantRow,
  TenantsAnswer,
  ViewerAnswer,
  WebhookRow,
  WebhooksAnswer,
} from './console/answers.ts'
export type { ServerConsole } from './console/endpoint.ts'
export { LoadRecorder, type LoadRecorderOptions } from './console/load-recorder.ts'
export { connectControl } from './control/control-client.ts'
export { type ControlOptions, serveControl } from './control/control-socket.ts'
export { type ControlLimits, controlLimits } from './control/limits.ts'
export { openControl } from './control/open-control.ts'
export type { DocumentService, DocumentServiceOptions } from './document-service.ts'
export { createDocumentService } from './document-service.ts'
export { type ServiceLimits, serviceLimits } from './documents/limits.ts'
export { type ServerActorOptions, serverActor } from './documents/server-actor.ts'
export type { FastifyPlugin } from './embedded/fastify.ts'
export type { FetchHandler, NodeHandler, UpgradeHandler } from './embedded/handlers.ts'
export type { SyncServer, SyncServerOptions } from './embedded/options.ts'
export { createSyncServer } from './embedded/sync-server.ts'
export { errorTable, ServerError, type ServerErrorCode } from './errors.ts'
export { type FileLimits, fileLimits } from './features/files/limits.ts'
export { claimFiles } from './features/files/marks.ts'
export { filesPlace, setFilesPlace, UNKNOWN_FILES_PLACE } from './features/files/place.ts'
export {
  type CopiedFiles,
  copyFiles,
  type DamagedFile,
  type FilePiece,
  folderOfScope,
  hasFiles,
  isEndOfFile,
  readFiles,
} from './features/files/saved-files.ts'
export type { Collected, DocumentFiles, FileScope, FileState, FileUpload, OpenFile } from './features/files/types.ts'
export type { HistoryLimits } from './features/history/limits.ts'
export type { HistoryAnswer, HistoryEntry } from './features/history/types.ts'
export type { DocumentVersions, KeptVersion, VersionsAnswer } from './features/history/version-types.ts'
export { openLimitAdmin } from './features/quotas/open-quotas.ts'
export {
  type LimitAdmin,
  type LimitChange,
  type LimitName,
  type LimitSettings,
  limitNames,
  type TenantChange,
  type TenantLimits,
  type TenantQuota,
  type TenantSettings,
  type TenantUse,
} from './features/quotas/types.ts'
export type { PlainPutRequest, SchemaReport, TenantSchemas } from './features/schemas/types.ts'
export type { IssuedIceServer, WebRtcOptions } from './features/signalling/ice.ts'
export type { TraceOptions } from './features/tracing/edit-tracer.ts'
export { type WebhookLimits, webhookLimits } from './features/webhooks/limits.ts'
export type {
  NewWebhook,
  RefusedDelivery,
  ReplayOptions,
  TenantWebhooks,
  Webhook,
  WebhookFailure,
  WebhookLoad,
  WebhookOptions,
  WebhookTrial,
} from './features/webhooks/types.ts'
export { foldStore } from './fold-store.ts'
export type { App } from './http/app.ts'
export {
  type KeyOptions,
  type KeyRing,
  type KeyRingOptions,
  type KeyVerdict,
  type NewKey,
  openKeyRing,
} from './keys.ts'
export { defaultServerLimits, type ServerLimits } from './limits.ts'
export { type CurrentFigures, type RequestMeasure, type ServerMetrics, serverMetrics } from './metrics/metrics.ts'
export type { OperationName, OperationOutcome, ServiceObserver, StoreRead } from './metrics/observer.ts'
export { PeerNetwork, type PeerNetworkOptions } from './peers/network.ts'
export type { TenantRule } from './permissions/tenant-rules.ts'
export type {
  Policy,
  PolicyChange,
  PolicyRequest,
  PolicyVerdict,
  PreviewedRequest,
  PreviewingPolicy,
  WritePreview,
} from './policy/policy.ts'
export { createServer, type JoineryServer, type ServerOptions } from './server.ts'
export { ServerStartError, type ServerStartErrorCode } from './start-error.ts'
export type {
  Caller,
  DocumentState,
  DocumentType,
  DocumentValue,
  Idempotency,
  LogAnswer,
  LoggedOperation,
  Operation,
  OpsAnswer,
  OpsRequest,
  PolicyDoor,
  PutRequest,
  QueueOptions,
  Since,
  TenantOperation,
} from './types.ts'
