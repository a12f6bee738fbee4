/**
 * The document service implements the operations of the HTTP API, independently of HTTP. Requests for one document run
 * serially. Responses contain only durable data, and a rejected request changes nothing.
 */

import { within } from '@joinery/http'
import type { StoreError } from '@joinery/sync'
import { auditUnavailable } from '../audit/audit.ts'
import type { DocumentService } from '../document-service.ts'
import { foldAll } from '../documents/fold-all.ts'
import type { ReleasedLiveDocuments } from '../documents/released-live.ts'
import { measure } from '../metrics/measure.ts'
import type { OperationName } from '../metrics/observer.ts'
import { assemble } from './assemble.ts'
import type { DocumentServiceOptions } from './service-options.ts'

/** How long shutdown waits for background file cleanup. The next scan picks up any unfinished work. */
const LAST_FILES_MS = 5_000

export function createDocumentService(
  options: DocumentServiceOptions,
): DocumentService & { readonly live: ReleasedLiveDocuments } {
  const { store, nowMs, observer } = options
  const parts = assemble(options)
  const { mutex, registry, compactor, committer, live, reader, writer, offered, history, files, peers, stop } = parts
  const { keptVersions, versions } = parts.kept ?? {}
  let storeLost: StoreError | undefined
  void store.lost?.then((reason) => {
    storeLost = reason
  })
  const measured = <A>(operation: OperationName, task: () => Promise<A>): Promise<A> =>
    measure({ observer, nowMs }, operation, task)
  const drainLive = async (): Promise<void> => {
    live.draining = true
    await peers?.settled()
    await registry.inboxesSettled()
    await mutex.idle()
  }
  return {
    storeId: store.identity.storeId,
    live,
    ...offered,
    signOuts: options.signOuts,
    lease: options.lease,
    files,
    versions,
    history: { read: (caller, id, query) => measured('log', () => history.read(caller, id, query)) },
    get storeLost() {
      return storeLost
    },
    get storeFull() {
      return store.full?.()
    },
    get auditFailure() {
      return options.audit?.failure && auditUnavailable(options.audit.failure)
    },
    get resident() {
      return {
        documents: registry.loaded,
        bytes: registry.loadedBytes,
        bytesByType: () => registry.bytesByType(),
      }
    },
    get backlog() {
      return { tasks: mutex.tasks, compactions: compactor.waiting }
    },
    put: (caller, id, request) => measured('put', () => writer.put(caller, id, request)),
    async remove(caller, id, idempotency, { precondition } = {}) {
      const state = await measured('delete', () => writer.remove(caller, id, { idempotency, precondition }))
      files?.removed({ tenant: caller.tenant, id })
      await keptVersions?.removed({ tenant: caller.tenant, id })
      return state
    },
    ops: (caller, id, request) => measured('apply', () => writer.ops(caller, id, request)),
    get: (caller, id, asked) => measured('read', () => reader.get(caller, id, asked)),
    list: (caller, asked) => measured('list', () => reader.list(caller, asked)),
    log: (caller, id, asked) => measured(asked.waitMs ? 'poll' : 'log', () => reader.log(caller, id, asked)),
    watch: (caller, id, asked) => measured('stream', () => reader.watch(caller, id, asked)),
    tenantLog: (caller, asked) => measured('tenant_log', () => reader.tenantLog(caller, asked)),
    compact: (asked) => foldAll({ store, compactor, keptVersions }, asked),
    drainLive,
    async drain() {
      committer.draining = true
      stop()
      await drainLive()
      await compactor.finish()
      await keptVersions?.close()
      await parts.damage.sweep()
      await within(LAST_FILES_MS, async () => files?.close())
      await Promise.all([options.quotas?.close(), options.webhooks?.close(), options.tracer?.close()])
    },
  }
}
