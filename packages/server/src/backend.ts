/** The backend on Node.js: all built-in features, and clean-up on timers. */
import { createDocumentService } from './document-service.ts'
import { SchemaBook } from './features/schemas/schema-book.ts'
import { EditTracer } from './features/tracing/edit-tracer.ts'
import { openCourier } from './features/webhooks/deliver.ts'
import { type Backend, type BackendOptions, collectFiles, purgeReceipts, startBackend } from './start-backend.ts'

export type { Backend, BackendOptions }

/** The interval for purging expired idempotency records. Those for opaque idempotency keys are kept for a day. */
const PURGE_MS = 3_600_000
/** How often the server checks whether a scan for unused files is due. */
const SEARCH_MS = 600_000

/** Starts the backend. Throws a `STORE_UNFINISHED` `StoreError` if a migration into the store was interrupted. */
export async function openBackend(options: BackendOptions): Promise<Backend> {
  const { store, traces, nowMs, logger } = options
  const instance = store.identity.seat ?? store.identity.storeId
  const { keys, service, tenantLimits, close } = await startBackend(options, {
    createService: createDocumentService,
    openCourier,
    openSchemas: SchemaBook.open,
    openTracer: (onFailure) => traces && new EditTracer({ ...traces, instance, nowMs, onFailure }),
  })
  const purge = setInterval(() => void purgeReceipts(options), PURGE_MS).unref()
  const search = setInterval(() => void collectFiles(service, logger), SEARCH_MS).unref()
  return {
    keys,
    service,
    tenantLimits,
    close() {
      clearInterval(purge)
      clearInterval(search)
      close()
    },
  }
}
