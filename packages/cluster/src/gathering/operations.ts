/** What an owner does for the other nodes of a sharded cluster, and for itself. */
import type { EditOptions, ViewTokens } from '@joinery/node'
import { type EventSource, Follower, type Procedure, viewTokens } from '@joinery/node/internal'
import type { ClusterRecord } from '../inventory/records.ts'
import { writeVmRecords } from '../inventory/write-vms.ts'
import type { Machines } from '../model/machines.ts'
import { NODES_DOCUMENT, vmDocumentOf } from '../model/shards.ts'
import type { Conflict, TagChanges, Vm, VmExplained, VmFields, VmFilter, VmPage } from '../model/types.ts'
import { conflictsOf, type RunningCluster } from '../running-cluster.ts'
import { type ClusterScope, documentsIn } from '../token-scope.ts'
import { writeTags } from '../view/vm-tags.ts'
import { deleteVms } from '../view/vm-writes.ts'
import { countByNode, listVms } from '../view/vms.ts'
import type { RecordEvent } from './types.ts'

/** A write of one machine, or of many. */
type Write<Arguments> = Arguments & { readonly options: EditOptions }
type VmWrite<Arguments> = Write<Arguments & { readonly id: string }>

export interface Counts {
  readonly vms: number
  readonly conflicts: number
  /** The number of machines that are assigned to each node. */
  readonly assigned: readonly (readonly [string, number])[]
}

export interface Operations {
  readonly tokens: ViewTokens<ClusterScope>
  readonly follower: Follower<RecordEvent>
  readonly get: Procedure<readonly string[], readonly Vm[]>
  readonly explain: Procedure<string, VmExplained>
  readonly list: Procedure<VmFilter, VmPage>
  readonly conflicts: Procedure<null, readonly Conflict[]>
  readonly count: Procedure<null, Counts>
  readonly update: Procedure<VmWrite<{ readonly fields: VmFields }>, Vm>
  readonly tag: Procedure<VmWrite<{ readonly changes: TagChanges }>, Vm>
  readonly remove: Procedure<VmWrite<object>, void>
  readonly assign: Procedure<VmWrite<{ readonly node: string; readonly from?: string }>, Vm>
  readonly writeMany: Procedure<Write<{ readonly records: readonly ClusterRecord[] }>, void>
  readonly removeMany: Procedure<Write<{ readonly ids: readonly string[] }>, void>
}

/** Returns a test of whether a machine is in one of the documents. */
export function within(documents: readonly string[]): (id: string) => boolean {
  const names = new Set(documents)
  return (id) => names.has(vmDocumentOf(id))
}

/** Returns the machine that a conflict concerns, if any. */
export function vmIn({ kind, id }: Conflict): string | undefined {
  return kind === 'vm' || kind === 'assignment' ? id : undefined
}

export function defineOperations(cluster: Machines, running: RunningCluster): Operations {
  const { gatherer } = running
  const query = <A, R>(name: string, run: Procedure<A, R>['run']) => gatherer.define(name, { kind: 'query', run })
  const command = <A, R>(name: string, run: Procedure<A, R>['run']) => gatherer.define(name, { kind: 'command', run })
  const conflictsIn = (documents: readonly string[]): Conflict[] => {
    const has = within(documents)
    return conflictsOf(running).filter((conflict) => vmIn(conflict) !== undefined && has(conflict.id))
  }
  return {
    tokens: viewTokens(gatherer, (scope) => documentsIn(running, scope)),
    follower: new Follower(gatherer, eventsOf(running), (event) =>
      event.type === 'vm' ? { ...event, origin: 'remote' } : event,
    ),
    get: query('get', (ids, documents) => ids.filter(within(documents)).flatMap((id) => cluster.getVm(id) ?? [])),
    explain: query('explain', (id) => cluster.explainVm(id)),
    list: query('list', (filter, documents) => listVms(running, filter, cluster.limits, within(documents))),
    conflicts: query('conflicts', (_, documents) => conflictsIn(documents)),
    count: query('count', (_, documents) => ({
      vms: running.vms.sizeOf(documents),
      conflicts: conflictsIn(documents).length,
      assigned: [...countByNode(running, documents)],
    })),
    update: command('update', ({ id, fields, options }) => cluster.updateVm(id, fields, options)),
    tag: command('tag', ({ id, changes, options }) => writeTags(cluster, running, id, changes, options)),
    remove: command('remove', ({ id, options }) => cluster.removeVm(id, options)),
    assign: gatherer.define('assign', {
      kind: 'command',
      // The caller may have registered the node a moment ago.
      reads: [NODES_DOCUMENT],
      run: ({ id, node, from, options }) =>
        from === undefined ? cluster.assignVm(id, node, options) : cluster.migrateVm(id, from, node, options),
    }),
    writeMany: command('writeMany', ({ records, options }, documents) => {
      const has = within(documents)
      const held = records.filter(({ id }) => has(id))
      return writeVmRecords(cluster, running, held, options)
    }),
    removeMany: command('removeMany', ({ ids, options }, documents) =>
      deleteVms(running, ids.filter(within(documents)), options),
    ),
  }
}

function eventsOf({ events }: RunningCluster): EventSource<RecordEvent> {
  return (sink) =>
    events.watch((event) => {
      if (event.type === 'reset') return sink.reset()
      const vm = event.type === 'conflict' ? vmIn(event.conflict) : event.type === 'vm' ? event.id : undefined
      sink.event(vm === undefined ? NODES_DOCUMENT : vmDocumentOf(vm), event)
    })
}
