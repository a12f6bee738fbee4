/** The document service with all built-in features. */

import type { ServeExtension } from '@joinery/sync/internal'
import type { ServiceParts } from './api/assemble.ts'
import { createService } from './api/service.ts'
import type { BaseServiceOptions } from './api/service-options.ts'
import type { BaseService } from './base-service.ts'
import { SnapshotThread } from './compaction/snapshot-thread.ts'
import { openContent } from './content/open-content.ts'
import { loadConverters } from './content/rich-text/load.ts'
import type { LiveDocuments } from './documents/live-documents.ts'
import type { Feature } from './feature.ts'
import { deliveryFeature } from './features/delivery/feature.ts'
import { encryptionFeature } from './features/encryption/feature.ts'
import type { Identities, KeyLogs } from './features/encryption/types.ts'
import { filesFeature } from './features/files/feature.ts'
import type { FileOptions } from './features/files/service.ts'
import type { DocumentFiles } from './features/files/types.ts'
import type { EXPORTS, ExportKeeper } from './features/formats/export-keeper.ts'
import { formatsFeature } from './features/formats/feature.ts'
import { historyFeature } from './features/history/feature.ts'
import type { KeptHistory } from './features/history/open-history.ts'
import type { DocumentHistory } from './features/history/types.ts'
import type { DocumentVersions } from './features/history/version-types.ts'
import { listsFeature } from './features/lists/feature.ts'
import { quotasFeature } from './features/quotas/feature.ts'
import type { Quotas } from './features/quotas/open-quotas.ts'
import type { TenantQuotas } from './features/quotas/types.ts'
import { schemasFeature } from './features/schemas/feature.ts'
import type { SchemaBook } from './features/schemas/schema-book.ts'
import type { TenantSchemas } from './features/schemas/types.ts'
import { searchFeature } from './features/search/feature.ts'
import { sharingFeature } from './features/sharing/feature.ts'
import type { People } from './features/sharing/people.ts'
import type { DocumentAccess, DocumentInvitations, TenantAccess } from './features/sharing/types.ts'
import { signallingFeature } from './features/signalling/feature.ts'
import type { WebRtcOptions } from './features/signalling/ice.ts'
import { type ApplicationTracer, applicationSpansFeature } from './features/tracing/application-spans.ts'
import type { EditTracer } from './features/tracing/edit-tracer.ts'
import { tracingFeature } from './features/tracing/feature.ts'
import { webhooksFeature } from './features/webhooks/feature.ts'
import type { Webhooks } from './features/webhooks/open-webhooks.ts'
import type { TenantWebhooks } from './features/webhooks/types.ts'
import { heapLimits } from './heap-limits.ts'
import type { KeyRing } from './keys.ts'
import { observedStore } from './metrics/observed-store.ts'
import { DocumentPeers } from './peers/document-peers.ts'
import type { DAMAGE, DamageControl } from './recovery/control.ts'
import { recoveryFeature } from './recovery/feature.ts'

/** Options of `createDocumentService`. */
export interface DocumentServiceOptions extends BaseServiceOptions {
  /** The tenants' API keys, used to find and erase references to a person. */
  readonly keys?: KeyRing
  /** Per-tenant quotas. By default, there are none. */
  readonly quotas?: Quotas
  /** The registered schemas. By default, there can be none. @internal */
  readonly schemas?: SchemaBook | undefined
  /** Sends events about document changes. */
  readonly webhooks?: Webhooks
  /** The STUN and TURN servers for pages that connect to each other, or false to refuse such connections. */
  readonly webrtc?: WebRtcOptions | false | undefined
  /** Records traces of edits. */
  readonly tracer?: EditTracer | undefined
  /** Records writes in the application's own traces. */
  readonly applicationTracer?: ApplicationTracer | undefined
  /** Storage for files attached to documents. If omitted, files are disabled. */
  readonly files?: FileOptions | undefined
  /** Creates the feature that keeps versions after log compaction. If omitted, none are kept. */
  readonly openHistory?: (parts: ServiceParts) => KeptHistory
}

/** Reads, writes and subscribes to documents. Refusals are thrown as `ServerError`. */
export interface DocumentService extends BaseService {
  /** Repair methods for the control socket. Not for applications: they check no permissions. */
  readonly [DAMAGE]?: DamageControl
  /** Keeps the versions of editable exports. @internal */
  readonly [EXPORTS]?: ExportKeeper
  /** Reads and changes the roles in a document. */
  readonly access?: DocumentAccess
  /** Manages invitations, which grant a role to whoever accepts them. */
  readonly invitations?: DocumentInvitations
  /** Absent if the host does not store access rules. */
  readonly rules?: TenantAccess | undefined
  /** Looks up, signs out and erases people, devices and keys. */
  readonly people?: People
  /** Stores the public keys with which people share encrypted documents. */
  readonly identities?: Identities
  /** Orders the key logs of encrypted documents. */
  readonly keyLogs?: KeyLogs
  /** Introduces pages to each other. Used by sync connections. */
  readonly signalling?: ServeExtension
  /** Accepts the signed changes that pages deliver for each other. Used by sync connections. */
  readonly delivery?: ServeExtension
  /** Reads who changed a document, when and why. */
  readonly history?: DocumentHistory
  /** Absent if no versions are kept after log compaction. */
  readonly versions?: DocumentVersions | undefined
  /** Absent if the host does not store files. */
  readonly files?: DocumentFiles | undefined
  /** Absent if the host does not enforce tenant quotas. */
  readonly quotas?: TenantQuotas | undefined
  /** Registers schemas, and reads and writes their documents as plain JSON. Absent if the host stores none. */
  readonly schemas?: TenantSchemas | undefined
  /** Absent if the host does not send webhooks. */
  readonly webhooks?: TenantWebhooks | undefined
}

/** History comes first, because files referenced by saved versions must not be garbage-collected. */
export const builtInFeatures: readonly Feature<DocumentServiceOptions, Partial<DocumentService>>[] = [
  historyFeature,
  recoveryFeature,
  formatsFeature,
  listsFeature,
  searchFeature,
  schemasFeature,
  sharingFeature,
  encryptionFeature,
  filesFeature,
  webhooksFeature,
  quotasFeature,
  signallingFeature,
  deliveryFeature,
  tracingFeature,
  applicationSpansFeature,
]

/** Creates the document service, with all built-in features, on top of a store. */
export function createDocumentService(
  options: DocumentServiceOptions,
): DocumentService & { readonly live: LiveDocuments } {
  const snapshotBuilder = new SnapshotThread(options.onWarning)
  return createService(options, builtInFeatures, {
    openContent: (sources) => openContent(sources, { loadConverters }),
    snapshotBuilder,
    memoryLimits: heapLimits(),
    observe: observedStore,
    Peers: DocumentPeers,
  })
}
