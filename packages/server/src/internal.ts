/** Server internals that the CLI needs. They are not part of the published API. */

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
export { controlClient } from './control/control-client.ts'
export { ImportGuard } from './damage/import-guard.ts'
export { type LeftOut, leftOutValue, placeholderKey, withLeftOut } from './damage/left-out.ts'
export { documentsAmong, markLostGrants } from './damage/lost-grants.ts'
export { withMissingSettings } from './damage/missing-settings.ts'
export { carryMissingWrites, missingWritesNote } from './damage/missing-writes.ts'
export { forgetUnnamed, isUnnamedMark, markUnnamed, unnamedMarksOf } from './damage/unnamed-documents.ts'
export { acceptLoss, type Finding, type Verified, type VerifyOptions, verifyStore } from './damage/verify.ts'
export { boundsOf, exceeds, type Size } from './features/document-size/bounds.ts'
export { loadedSize } from './features/document-size/weight.ts'
export { isEncrypted } from './features/encryption/fields.ts'
export { identityEntries } from './features/encryption/identities.ts'
export { type DocumentDeletion, documentDeletions } from './features/files/deletions.ts'
export {
  adoptEntries,
  announceFiles,
  type ExpectedFile,
  entriesToCarry,
  expectedFiles,
  giveUpMissingFiles,
  type ListedFile,
  listedFiles,
  listLostFiles,
  listServedFiles,
  missingFiles,
  withdrawAnnouncedFiles,
} from './features/files/expected-files.ts'
export { mayHaveFiles } from './features/files/open-served.ts'
export { type FilesOwner, filesOwner, markFiles, standingOf } from './features/files/ownership.ts'
export { writePiece } from './features/files/saved-files.ts'
export { endServicePeriod } from './features/files/service-period.ts'
export type { ErasureReceipt, PersonAnswer, SignedOut } from './features/sharing/people.ts'
export { restoredInvitations } from './features/sharing/restored-invitations.ts'
export type { ClosedAnswer, Explanation } from './features/sharing/types.ts'
export { webRtcProblem } from './features/signalling/ice.ts'
export { adoptWebhooks, type CarriedWebhook, readWebhooks } from './features/webhooks/carried.ts'
export { countWebhooks } from './features/webhooks/webhook-book.ts'
export { type OpenServer, openServer } from './open-server.ts'
export type { RuleKey } from './permissions/tenant-rules.ts'
