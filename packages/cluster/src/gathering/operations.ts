/** What an owner does for the other nodes of a sharded cluster, and for itself. */
import type { EditOptions, ViewTokens } from '@joinery/node'
import { type EventSource, Follower, type Procedure, viewTokens } from '@joinery/node/internal'
import type { Hash64 } from '@joinery/sync/placement'
import { Mover } from '../homes/mover.ts'
import { Sweeper } from '../homes/sweeper.ts'
import type { ClusterRecord } from '../inventory/records.ts'
import { writeVmRecords } from '../inventory/write-vms.ts'
import type { Machines } from '../model/machines.ts'
import { NODES_DOCUMENT } from '../model/shards.ts'
import type { Conflict, TagChanges, Vm, VmExplained, VmFields, VmFilter, VmPage } from '../model/types.ts'
import type { ClusterOptions } from '../options.ts'
import { conflictsOf, type RunningCluster } from '../running-cluster.ts'
import { type ClusterScope, documentsIn } from '../token-scope.ts'
import { writeTags } from '../view/vm-tags.ts'
import { deleteVms } from '../view/vm-writes.ts'
import { countByNode, listVms } from '../view/vms.ts'
import { type ForMachines, MachineOperations } from './machine-operations.ts'
import type { RecordEvent } from './types.ts'

type Write<Arguments = object> = Arguments & { readonly options: EditOptions }

/** An owner's part of a list. */
export interface OwnPage extends VmPage {
  /** Present if a machine has just left, which its new owner may not have listed. */
  readonly isUnsettled?: true
}

export interface Counts extends Pick<OwnPage, 'isUnsettled'> {
  readonly vms: number
  readonly conflicts: number
  /** The number of machines that are assigned to each node. */
  readonly assigned: readonly (readonly [string, number])[]
  readonly digest: Hash64
}

export interface Operations {
  readonly tokens: ViewTokens<ClusterScope>
  readonly follower: Follower<RecordEvent>
  readonly list: Procedure<VmFilter, OwnPage>
  readonly conflicts: Procedure<null, readonly Conflict[]>
  readonly count: Procedure<null, Counts>
  readonly ids: Procedure<null, readonly string[]>
  readonly get: ForMachines<null, readonly Vm[]>
  readonly explain: ForMachines<null, VmExplained>
  readonly update: ForMachines<Write<{ readonly fields: VmFields }>, Vm>
  readonly tag: ForMachines<Write<{ readonly changes: TagChanges }>, Vm>
  readonly remove: ForMachines<Write, void>
  readonly assign: ForMachines<Write<{ readonly node: string; readonly from?: string }>, Vm>
  readonly writeMany: ForMachines<Write<{ readonly records: readonly ClusterRecord[] }>, void>
  readonly removeMany: ForMachines<Write, void>
  stop(): void
}

/** Returns the machine that a conflict concerns, if any. */
export function vmIn({ kind, id }: Conflict): string | undefined {
  return kind === 'vm' || kind === 'assignment' ? id : undefined
}

export function defineOperations(cluster: Machines, running: RunningCluster, options: ClusterOptions): Operations {
  const { gatherer, homes } = running
  const machines = new MachineOperations(running)
  const sweeper = new Sweeper(running, new Mover(running, () => machines.settled()), options)
  homes.watch((id) => sweeper.changed(id))
  const follower = new Follower<RecordEvent>(gatherer, eventsOf(running), (event) =>
    event.type === 'vm' ? { ...event, origin: 'remote' } : event,
  )
  return {
    ...listings(cluster, running),
    tokens: viewTokens(gatherer, (scope) => documentsIn(running, scope)),
    follower,
    get: machines.query('get', (ids) => ids.flatMap((id) => cluster.getVm(id) ?? [])),
    explain: machines.query('explain', ([id]) => cluster.explainVm(id)),
    update: machines.command('update', ([id], { fields, options }) => cluster.updateVm(id, fields, options)),
    tag: machines.command('tag', ([id], { changes, options }) => writeTags(cluster, running, id, changes, options)),
    remove: machines.command('remove', ([id], { options }) => cluster.removeVm(id, options)),
    assign: machines.command(
      'assign',
      ([id], { node, from, options }) =>
        from === undefined ? cluster.assignVm(id, node, options) : cluster.migrateVm(id, from, node, options),
      // The caller may have registered the node a moment ago.
      [NODES_DOCUMENT],
    ),
    writeMany: machines.command('writeMany', (ids, { records, options }) => {
      const held = new Set(ids)
      return writeVmRecords(
        cluster,
        running,
        records.filter(({ id }) => held.has(id)),
        options,
      )
    }),
    removeMany: machines.command('removeMany', (ids, { options }) => deleteVms(running, ids, options)),
    stop() {
      sweeper.stop()
      follower.stop()
    },
  }
}

function listings(
  { limits }: Machines,
  running: RunningCluster,
): Pick<Operations, 'list' | 'conflicts' | 'count' | 'ids'> {
  const { gatherer, homes, vms } = running
  const query = <A, R>(name: string, run: Procedure<A, R>['run']) => gatherer.define(name, { kind: 'query', run })
  const conflictsIn = (documents: readonly string[]): Conflict[] =>
    conflictsOf(running).filter((each) => vmIn(each) !== undefined && documents.includes(homes.documentOf(each.id)))
  return {
    list: query('list', (filter, documents) => ({
      ...listVms({ ...running, vms: homes.within(documents) }, filter, limits),
      ...(homes.hasRecentDeparture && { isUnsettled: true }),
    })),
    ids: query('ids', (_, documents) => {
      const shown = homes.within(documents)
      return [...vms.idsIn(documents)].filter((id) => shown.get(id) !== undefined)
    }),
    conflicts: query('conflicts', (_, documents) => conflictsIn(documents)),
    count: query('count', (_, documents) => {
      const ids = documents.flatMap((each) => [...vms.idsIn([each])].filter((id) => homes.documentOf(id) === each))
      return {
        vms: ids.length,
        conflicts: conflictsIn(documents).length,
        assigned: [...countByNode(running, ids)],
        digest: gatherer.digests.digestOf(documents),
        ...(homes.hasRecentDeparture && { isUnsettled: true as const }),
      }
    }),
  }
}

function eventsOf({ events, homes }: RunningCluster): EventSource<RecordEvent> {
  return (sink) =>
    events.watch((event) => {
      if (event.type === 'reset') return sink.reset()
      const vm = event.type === 'conflict' ? vmIn(event.conflict) : event.type === 'vm' ? event.id : undefined
      sink.event(vm === undefined ? NODES_DOCUMENT : homes.documentOf(vm), event)
    })
}
