/** Archives, verifies and describes a store, which may be in use. */
import { countDocuments, encodeArchive, type ReadStoreOptions, readStore } from '@joinery/storage/archive'
import { type DamagedRecord, DamagedRecordError, requireFinished, type Store } from '@joinery/sync'
import { readAccessState } from '../access-log/state.ts'
import { documentShown } from '../api/document-shown.ts'
import { unlessDamaged } from '../documents/watched-store.ts'
import { withIdentities } from '../features/encryption/archived-identities.ts'
import { identityEntries } from '../features/encryption/identities.ts'
import { documentDeletions } from '../features/files/deletions.ts'
import { expectedFiles, listedFiles } from '../features/files/expected-files.ts'
import { filesOwner } from '../features/files/ownership.ts'
import { filesPlace } from '../features/files/place.ts'
import { readWebhooks } from '../features/webhooks/carried.ts'
import { countWebhooks } from '../features/webhooks/webhook-book.ts'
import type { DamageControl } from '../recovery/control.ts'
import type { Damage } from '../recovery/errors.ts'
import { withLeftOut } from '../recovery/left-out.ts'
import { withMissingSettings } from '../recovery/missing-settings.ts'
import { missingWrites, missingWritesNote } from '../recovery/missing-writes.ts'
import { verifyStore } from '../recovery/verify.ts'
import type { Inspection, OnItem, ReadOptions } from './admin.ts'
import { requiringCredentials } from './backup-settings.ts'

/** Damage to a store's own files, found when it was opened. */
export type StoreDamage = Omit<Damage, 'records'>

export interface InspectOptions {
  readonly store: Store
  readonly nowMs: () => number
  /** Is told of damaged records, and repairs documents. */
  readonly repairer?: Partial<DamageControl> | undefined
  readonly storeDamage?: StoreDamage | undefined
  /** Whether the host requires credentials even without keys. A server that is restored from it then does too. */
  readonly requiresCredentials?: boolean
  readonly readLimits?: ReadStoreOptions['limits']
}

export function inspectStore(options: InspectOptions): Inspection {
  const { store, repairer } = options
  return {
    // Reading or verifying the store reports a damaged webhook.
    countWebhooks: () => unlessDamaged(countWebhooks(store)),
    webhooks: async () => JSON.stringify(await readWebhooks(store)),
    missingWrites: () => missingWrites(store),
    identity: (tenant, who) => identityEntries(store, tenant, who),
    filesPlace: () => filesPlace(store),
    filesOwner: () => filesOwner(store),
    listedFiles: (scope, onItem) => listOf(listedFiles(store, scope), onItem),
    expectedFiles: (scope, onItem) => listOf(expectedFiles(store, scope), onItem),
    documentDeletions: (scope, onItem) => listOf(documentDeletions(store, scope), onItem),
    countDocuments: (scope) => countDocuments(store, scope),
    read: (reading) => archiveOf(options, reading),
    async verify({ repairs, onFinding, ...verifying }) {
      await requireFinished(store)
      return verifyStore(store, {
        ...verifying,
        repair: repairs ? async (key) => (await repairer?.acceptLoss?.(key)) === true : undefined,
        async onFinding(finding) {
          await onFinding(finding)
          if (!finding.isRepaired) repairer?.noticed?.(new DamagedRecordError(finding.record))
        },
      })
    },
  }
}

async function listOf<Item>(items: AsyncIterable<Item>, onItem?: OnItem<Item>): Promise<readonly Item[]> {
  const list: Item[] = []
  for await (const item of items) await (onItem ? onItem(item) : list.push(item))
  return list
}

async function* archiveOf(
  { store, nowMs, repairer, storeDamage, requiresCredentials, readLimits }: InspectOptions,
  { content, scope, values, onDamaged }: ReadOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  await requireFinished(store)
  const atMs = nowMs()
  const records: DamagedRecord[] = []
  const skip = (error: DamagedRecordError): void => {
    records.push(error.record)
    repairer?.noticed?.(error)
  }
  const reading = { content, scope, expiredMs: atMs, onDamaged: onDamaged && skip, limits: readLimits }
  let items = readStore(withMissingSettings(store, nowMs), reading)
  if (content === 'documents') items = withIdentities(items, store, reading)
  else if (scope.tenant === undefined) {
    // Lost writes are noted in the archive, but do not fail the backup.
    items = withLeftOut(items, { records, ...(storeDamage ?? { store: await missingWritesNote(store) }) }, atMs)
    if (requiresCredentials) items = requiringCredentials(items)
  }
  const state = content === 'everything' ? await readAccessState(store) : undefined
  const accessLog = state && (state.log ?? '')
  const header = { content, scope, storeId: store.identity.storeId, madeAt: new Date(atMs).toISOString(), accessLog }
  yield* encodeArchive(header, items, values ? { show: documentShown } : {})
  for (const record of records) onDamaged?.(record)
}
