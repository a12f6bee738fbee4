/**
 * The document service implements the operations of the HTTP API, independently of HTTP. Requests for one document run
 * serially. Responses contain only durable data, and a rejected request changes nothing.
 */

import type { StoreError } from '@joinery/sync'
import { auditUnavailable } from '../audit/audit.ts'
import type { BaseService } from '../base-service.ts'
import { foldAll } from '../documents/fold-all.ts'
import type { LiveDocuments } from '../documents/live-documents.ts'
import type { Feature } from '../feature.ts'
import { measure } from '../metrics/measure.ts'
import type { OperationName } from '../metrics/observer.ts'
import { assemble, type Runtime, type ServiceParts } from './assemble.ts'
import { requestBudget } from './request-budget.ts'
import type { BaseServiceOptions } from './service-options.ts'

/** Returns the members that the features add to the service. */
function attachAll<Options, Api>(
  features: readonly Feature<Options, Api>[],
  parts: ServiceParts,
  options: Options,
): Partial<Api> {
  const members: Partial<Api> = {}
  for (const feature of features) {
    const attached = feature.attach(parts, options)
    if (attached !== undefined) parts.hooks.add(attached)
    Object.assign(members, attached?.api)
  }
  return members
}

export function createService<Options extends BaseServiceOptions, Api>(
  options: Options,
  features: readonly Feature<NoInfer<Options>, Api>[],
  runtime: Runtime,
): Partial<Api> & BaseService & { readonly live: LiveDocuments } {
  const { store, nowMs, observer } = options
  const parts = assemble(options, runtime)
  const { mutex, registry, compactor, committer, live, reader, writer, hooks, peers, stop } = parts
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
    ...attachAll(features, parts, options),
    get storeId() {
      return store.identity.storeId
    },
    onNewStoreId: (onChange) => options.storeId?.watch(onChange),
    live,
    receipts: { store: parts.store, wallMs: nowMs, keptMs: parts.limits.receiptMsMax },
    signOuts: options.signOuts,
    lease: options.lease,
    get storeLost() {
      return storeLost
    },
    newBudget: () => requestBudget(parts.limits),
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
      hooks.notify('afterRemove', { tenant: caller.tenant, id })
      await hooks.keptVersions?.removed({ tenant: caller.tenant, id })
      return state
    },
    ops: (caller, id, request) => measured('apply', () => writer.ops(caller, id, request)),
    get: (caller, id, asked) => measured('read', () => reader.get(caller, id, asked)),
    list: (caller, asked) => measured('list', () => reader.list(caller, asked)),
    log: (caller, id, asked) => measured(asked.waitMs ? 'poll' : 'log', () => reader.log(caller, id, asked)),
    watch: (caller, id, asked) => measured('stream', () => reader.watch(caller, id, asked)),
    tenantLog: (caller, asked) => measured('tenant_log', () => reader.tenantLog(caller, asked)),
    compact: (asked) => foldAll({ store, compactor, hooks }, asked),
    drainLive,
    async drain() {
      committer.draining = true
      stop()
      await drainLive()
      await compactor.finish()
      await hooks.keptVersions?.close()
      await hooks.close()
    },
  }
}
