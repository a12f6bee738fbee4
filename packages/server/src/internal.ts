/** Server internals that the CLI needs. They are not part of the published API. */
export { ImportGuard } from './damage/import-guard.ts'
export { type LeftOut, leftOutValue, withLeftOut } from './damage/left-out.ts'
export { documentsAmong, markLostGrants } from './damage/lost-grants.ts'
export { withMissingSettings } from './damage/missing-settings.ts'
export { carryMissingWrites, missingWritesNote } from './damage/missing-writes.ts'
export { forgetUnnamed, isUnnamedMark, markUnnamed, unnamedMarksOf } from './damage/unnamed-documents.ts'
export { acceptLoss, type Finding, type Verified, type VerifyOptions, verifyStore } from './damage/verify.ts'
export { restoredInvitations } from './documents/restored-invitations.ts'
export { type DocumentDeletion, documentDeletions } from './files/deletions.ts'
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
} from './files/expected-files.ts'
export { openServedFiles } from './files/open-served.ts'
export { type FilesOwner, filesOwner, markFiles, standingOf } from './files/ownership.ts'
export { writePiece } from './files/saved-files.ts'
export { endServicePeriod } from './files/service-period.ts'
export { countWebhooks } from './webhooks/webhook-book.ts'
