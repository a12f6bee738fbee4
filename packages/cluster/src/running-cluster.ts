/** The state of a running cluster node: in-memory records, heartbeats and the node's registration. */
import type { JoineryNode } from '@joinery/node'
import { Gatherer, storedDocuments } from '@joinery/node/internal'
import { clusterErrorOf } from './errors.ts'
import { bury } from './homes/cargo.ts'
import { type HomeSources, Homes } from './homes/homes.ts'
import type { ClusterLimits } from './limits.ts'
import { checkUsage } from './model/checks.ts'
import { tagName } from './model/field-keys.ts'
import { assignmentShards, inOneDocument, NODES_DOCUMENT } from './model/shards.ts'
import type { Conflict } from './model/types.ts'
import type { ClusterOptions } from './options.ts'
import { Registration } from './registration.ts'
import { isAssignmentField } from './view/assignments.ts'
import { byName } from './view/conflicts.ts'
import { Counters } from './view/counters.ts'
import { Credits } from './view/credits.ts'
import { ClusterEvents } from './view/events.ts'
import { encodeHeartbeat } from './view/heartbeats.ts'
import { isNodeField, Nodes } from './view/nodes.ts'
import { Records, type RecordsOptions, removeRow } from './view/records.ts'
import { isResourceField, resourceOf } from './view/resources.ts'
import { Survivors } from './view/survivors.ts'
import { isVmField, vmOf } from './view/vms.ts'

export interface RunningCluster extends HomeSources {
  readonly homes: Homes
  readonly node: JoineryNode
  readonly gatherer: Gatherer
  readonly resources: Records
  readonly allRecords: readonly Records[]
  readonly nodes: Nodes
  readonly counters: Counters
  readonly credits: Credits
  readonly events: ClusterEvents
  readonly survivors: Survivors
  readonly wallMs: () => number
  end(): void
}

/** Reads the documents, subscribes to their changes, and registers the node. */
export async function run(node: JoineryNode, options: ClusterOptions, limits: ClusterLimits): Promise<RunningCluster> {
  const views = viewsOf(node, options)
  const { allRecords, nodeRecords, nodes, events, homes, gatherer } = views
  homes.follow(gatherer.patterns)
  await Promise.all(allRecords.map((records) => records.open()))
  const registration = new Registration({ ...options, nodeRecords })
  await registration.renew()
  for (const [name, state] of node.presence()) nodes.heard(name, state)
  const unwatch = node.watchPresence((id, state) => {
    nodes.heard(id, state)
    events.add(`node ${id}`, () => ({ type: 'node', id, node: nodes.get(id) }))
  })
  const credits = new Credits(node)
  const stopHeartbeats = startHeartbeats({ node, credits }, options, limits, () => {
    registration.renew().catch(() => {
      // Ignore the error: the next heartbeat retries, and the node already logs store failures.
    })
  })
  return {
    node,
    ...views,
    wallMs: () => options.wallMs(),
    counters: new Counters(node),
    credits,
    end() {
      stopHeartbeats()
      unwatch()
      for (const records of allRecords) records.close()
    },
  }
}

type Views = Omit<RunningCluster, 'node' | 'counters' | 'credits' | 'wallMs' | 'end'>

function viewsOf(node: JoineryNode, { wallMs, scheduler }: ClusterOptions): Views {
  const startedMs = wallMs()
  const events = new ClusterEvents()
  const survivors = new Survivors(node)
  const homes: Homes = new Homes(() => sources, scheduler)
  const gatherer: Gatherer = new Gatherer(node, {
    documents: homes.documents,
    isStale: (document) => allRecords.some((each) => each.isStale(document)),
    errorOf: clusterErrorOf,
    onRules() {
      homes.follow(gatherer.patterns)
      for (const each of [vms, moves]) each.extend()
      homes.mayMove(undefined)
    },
  })
  // All nodes store the assignments, but only an owner can tell whether their machine exists.
  const isHeld = (vm: string): boolean => gatherer.holds(homes.documentOf(vm))
  const onConflict = (conflict: Conflict): void => {
    const { kind, id, field } = conflict
    if (kind === 'assignment' && !isHeld(id)) return
    events.add(`conflict ${kind} ${field}:${id}`, () => ({ type: 'conflict', conflict }))
  }
  const records = (options: Omit<RecordsOptions, 'node' | 'stored' | 'scheduler' | 'onConflict'>): Records =>
    new Records({ node, stored: storedDocuments(node), scheduler, onConflict, ...options })
  const onVm: RecordsOptions['onChange'] = (id, origin) => {
    homes.mayMove(id)
    if (id === undefined) events.reset()
    else if (isHeld(id)) {
      // A machine that has left is not removed. Its new owners report it.
      const hasLeft = () => homes.moveIn(homes.documentOf(id), id)?.phase === 'left' || !isHeld(id)
      events.add(`vm ${id}`, () => (hasLeft() ? undefined : { type: 'vm', id, vm: vmOf(sources, id), origin }))
    }
  }
  const keptWhole: Partial<RecordsOptions> = {
    lastingField: 'exists',
    onRemovals: (doc, removals) => survivors.keep(doc, removals),
  }
  const vms: Records = records({
    division: homes,
    kind: 'vm',
    isShown: isVmField,
    // These timestamps conflict whenever any other field does, and concurrent additions of a tag agree.
    isContested: (field) => field !== 'updatedAt' && field !== 'createdAt' && tagName(field) === undefined,
    onChange: onVm,
    lastingField: 'createdAt',
    onRemovals: (doc, removals) => survivors.keepVms(doc, removals, assignments),
    remove: (map, of) => (homes.regions.size > 0 ? bury(map, of, wallMs()) : removeRow(map, of)),
  })
  const moves = records(homes.moveRows)
  const assignments: Records = records({
    division: assignmentShards,
    kind: 'assignment',
    isShown: isAssignmentField,
    isContested: (field) => field === 'node',
    lastingField: 'after',
    onRemovals: (_, removals) => survivors.keepAssignments(removals, vms),
    onChange: onVm,
  })
  const nodeRecords = records({
    division: inOneDocument(NODES_DOCUMENT),
    kind: 'node',
    isShown: isNodeField,
    ...keptWhole,
    onChange(id) {
      homes.mayMove(undefined)
      if (id === undefined) events.reset()
      else events.add(`node ${id}`, () => ({ type: 'node', id, node: nodes.get(id) }))
    },
  })
  const resources = records({
    division: inOneDocument('resources'),
    kind: 'resource',
    isShown: isResourceField,
    ...keptWhole,
    onChange(id) {
      if (id === undefined) events.reset()
      else events.add(`resource ${id}`, () => ({ type: 'resource', id, resource: resourceOf(resources, id) }))
    },
  })
  const sources: HomeSources = { vms, moves, assignments, nodeRecords }
  const nodes = new Nodes(sources, { startedMs, digest: () => node.status().replication.digest })
  const allRecords: readonly Records[] = [vms, moves, assignments, nodeRecords, resources]
  return { ...sources, homes, gatherer, resources, allRecords, nodes, events, survivors }
}

/** Returns all conflicts in a deterministic order. Omits assignment conflicts for VMs that have been removed. */
export function conflictsOf({ vms, allRecords }: Pick<RunningCluster, 'vms' | 'allRecords'>): Conflict[] {
  const all = allRecords.flatMap((records) => [...records.conflicts()])
  return all.filter(({ kind, id }) => kind !== 'assignment' || vms.get(id) !== undefined).sort(byName)
}

/** Starts sending heartbeats. Returns a function that stops them. */
function startHeartbeats(
  { node, credits }: Pick<RunningCluster, 'node' | 'credits'>,
  { usage, wallMs, scheduler }: ClusterOptions,
  { heartbeatMs }: Pick<ClusterLimits, 'heartbeatMs'>,
  onHeartbeat: () => void,
): () => void {
  let cancel = (): void => {}
  const send = (): void => {
    const now = usage?.()
    const { digest } = node.status().replication
    const heartbeat = { atMs: wallMs(), actor: credits.holder, digest, usage: now && checkUsage(now) }
    node.setPresence(encodeHeartbeat(heartbeat))
    onHeartbeat()
    cancel = scheduler.after(heartbeatMs, send)
  }
  send()
  return () => cancel()
}
