/** Server internals that the CLI needs. They are not part of the published API. */

export { UnusableLogError } from './access-log/log-file.ts'
export { withExistingAccessLog } from './access-log/logged-store.ts'
export { type RestoredAccess, requireKnownAccess, restoreAccessInPlace } from './access-log/restored-access.ts'
export type { Admin, Changes, Inspection } from './admin/admin.ts'
export { BackupConflictError } from './admin/backup-settings.ts'
export { importInto, migrateInto, restoreBackups } from './admin/fill.ts'
export { inspectStore, type StoreDamage } from './admin/inspect-store.ts'
export { namingBy, SourceFiles } from './admin/source-files.ts'
export { storeAdmin } from './admin/store-admin.ts'
export { type Target, TargetFiles } from './admin/target-files.ts'
export { webhooksPiece } from './admin/webhooks-piece.ts'
export { loadStored } from './api/document-shown.ts'
export type { LogPart, ObjectDescription } from './cloudflare/admin/calls.ts'
export { adminLimits } from './cloudflare/admin/limits.ts'
export {
  ADMIN_TYPE,
  type AdminFailure,
  type AdminOutcome,
  decodeAdminMessages,
  encodeAdminMessage,
  RESTORE_HEADER,
} from './cloudflare/admin/wire.ts'
export { connectAdmin, controlClient } from './control/control-client.ts'
export type { ImportedIdentities } from './features/encryption/archived-identities.ts'
export { isEncrypted } from './features/encryption/fields.ts'
export type { DocumentDeletion } from './features/files/deletions.ts'
export { type ExpectedFile, giveUpMissingFiles, missingFiles } from './features/files/expected-files.ts'
export { mayHaveFiles } from './features/files/open-served.ts'
export { type FilesOwner, standingOf } from './features/files/ownership.ts'
export { endServicePeriod } from './features/files/service-period.ts'
export { importBranch } from './features/formats/branch.ts'
export { type ExportedState, notKept } from './features/history/exported-versions.ts'
export { boundsOf, exceeds, loadedSize, type Size } from './features/load-guard/bounds.ts'
export type { ErasureReceipt, PersonAnswer, SignedOut } from './features/sharing/people.ts'
export type { ClosedAnswer, Explanation } from './features/sharing/types.ts'
export { webRtcProblem } from './features/signalling/ice.ts'
export { type OpenServer, openServer } from './open-server.ts'
export type { RuleKey } from './permissions/tenant-rules.ts'
export { ImportGuard } from './recovery/import-guard.ts'
export type { LeftOut } from './recovery/left-out.ts'
export { documentsAmong } from './recovery/lost-grants.ts'
export { forgetUnnamed, unnamedMarksOf } from './recovery/unnamed-documents.ts'
export type { Finding, Verified } from './recovery/verify.ts'
export { Resources } from './resources.ts'
export { kindOf as kindOfSetting, settingKinds } from './values/setting-kinds.ts'
