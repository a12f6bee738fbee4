/**
 * The document service implements the operations of the HTTP API, independently of HTTP. Requests for one document run
 * serially. Responses contain only durable data, and a rejected request changes nothing.
 */

import type { StoreError } from '@joinery/sync'
import { auditUnavailable } from '../audit/audit.ts'
import type { BaseService } from '../base-service.ts'
import { labelOf } from '../documents/document-name.ts'
import { foldAll } from '../documents/fold-all.ts'
import { hold } from '../documents/holds.ts'
import type { LiveDocuments } from '../documents/live-documents.ts'
import type { Feature } from '../feature.ts'
import { measure } from '../metrics/measure.ts'
import type { OperationName } from '../metrics/observer.ts'
import type { Caller, DocumentState, OpsRequest, PutRequest } from '../types.ts'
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

/** Takes the holds that a request asks for, before its response is sent. */
async function holding<A extends DocumentState>(
  parts: ServiceParts,
  caller: Caller,
  request: Pick<PutRequest, 'holdsFrom' | 'since' | 'branch'> & Partial<Pick<OpsRequest, 'hold' | 'ops'>>,
  answering: Promise<A>,
): Promise<A> {
  const answer = await answering
  const { id, version } = answer
  const { holdsFrom, since, branch = '', ops } = request
  try {
    if (request.hold) await hold(parts, caller, { id, branch, versions: [since?.version || version] })
    else if (holdsFrom !== undefined) {
      await hold(parts, caller, { id, branch: '', versions: [Math.min(holdsFrom, version), version] })
    }
  } catch (cause) {
    // A full disk must not stop reads, and a stored write must not look refused. The next request tries again.
    if (request.hold && ops?.length === 0) throw cause
    parts.onWarning?.(`a version of ${labelOf({ tenant: caller.tenant, id })} could not be held`, cause)
  }
  return answer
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
    put: (caller, id, request) =>
      measured('put', () => holding(parts, caller, request, writer.put(caller, id, request))),
    async remove(caller, id, idempotency, { precondition } = {}) {
      const state = await measured('delete', () => writer.remove(caller, id, { idempotency, precondition }))
      hooks.notify('afterRemove', { tenant: caller.tenant, id })
      await hooks.keptVersions?.removed({ tenant: caller.tenant, id })
      return state
    },
    ops: (caller, id, request) =>
      measured('apply', () => holding(parts, caller, request, writer.ops(caller, id, request))),
    get: (caller, id, asked = {}) =>
      measured('read', () => holding(parts, caller, asked, reader.get(caller, id, asked))),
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
