/** Internal exports for the other Joinery packages. Not part of the public API. */

// Exported first, because this order of modules compresses better in a bundle.

// The remaining exports are in alphabetical order.

export { type FindField, listedValueOf, searchedTextOf } from './lists/field-values.ts'
export { migrationField, migrationIn } from './lists/migration-field.ts'
export { warningsOfPaths } from './lists/unknown-paths.ts'
export { mapErrors } from './ops/apply-operation.ts'
export { openPath, type PathTypes, putFields, resetField } from './ops/document-operations.ts'
export { pointerTokens } from './ops/json-pointer.ts'
export { array, count, kindOf, member, onlyMembers, operation, stampOf, text } from './ops/operation.ts'
export { idsOf } from './ops/sequence-operations.ts'
export { arrangeTree, fieldsIn } from './ops/tree-operations.ts'
export { companionPrefix, companionTenant, isCompanionTenant, ownerOf } from './ports/companions.ts'
export { missedTurn } from './ports/missed-turn.ts'
export { missingStepsValue } from './ports/own-values.ts'
export { pages } from './ports/pages.ts'
export { Timers } from './replication/timers.ts'
export { parseRetryAfter } from './retry-after.ts'
export { BareRemote } from './session/client/remote-document.ts'
export type { DocumentSession } from './session/client/remote-types.ts'
export { type ShortBundles, shortBundles } from './session/client/short-bundles.ts'
export { LACKING } from './session/server/access-watch.ts'
export type { ExtensionSubscriber, Extensions, ServedExtension, ServeExtension } from './session/server/extensions.ts'
export {
  type DeliveryMessage,
  type DeliveryOutcome,
  type DeliveryRequest,
  deliveryChannel,
  type SigningKey,
  signatureBytes,
} from './session/wire/delivery.ts'
export type { EventFrame, SentEvent } from './session/wire/event-frames.ts'
export { type ExtensionFrame, signallingChannel } from './session/wire/extension-frames.ts'
export { frameOverheadBytes } from './session/wire/limits.ts'
export { parkKind, wakeKind } from './session/wire/parking.ts'
export type {
  IceServer,
  LeaveReason,
  ListedPage,
  SignallingMessage,
  SignallingRequest,
} from './session/wire/signalling.ts'
