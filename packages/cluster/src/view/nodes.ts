/** Combines each node's stored fields with its last heartbeat, which is kept only in memory. */
import type { ActorId } from '@joinery/core'
import type { ClusterNode, NodeFields } from '../model/types.ts'
import { decodeHeartbeat, type Heartbeat } from './heartbeats.ts'
import type { Records } from './records.ts'
import { countByNode, type VmSources } from './vms.ts'

const declared: ReadonlySet<string> = new Set(['region', 'status', 'endpoint'])

export function isNodeField(field: string): boolean {
  return declared.has(field)
}

/** The local state that other nodes' heartbeats are compared with. */
export interface OwnState {
  readonly startedMs: number
  /** Returns a digest of all data on this node. */
  readonly digest: () => string
}

type NodeSources = VmSources & { readonly vms: Records }

export class Nodes {
  readonly #sources: NodeSources
  readonly #own: OwnState
  readonly #heartbeats = new Map<string, Heartbeat>()
  /** Nodes that have been in sync with this node at least once since it started. */
  readonly #inSync = new Set<string>()

  constructor(sources: NodeSources, own: OwnState) {
    this.#sources = sources
    this.#own = own
  }

  /** Records a node's heartbeat. `state` is undefined when its heartbeats have timed out. */
  heard(node: string, state: Uint8Array | undefined): void {
    const heartbeat = state && decodeHeartbeat(state)
    if (heartbeat === undefined) this.#heartbeats.delete(node)
    else this.#heartbeats.set(node, heartbeat)
    if (heartbeat === undefined || this.#inSync.has(node) || heartbeat.atMs < this.#own.startedMs) return
    if (heartbeat.digest === this.#own.digest()) this.#inSync.add(node)
  }

  /** Returns the nodes that this node has not been in sync with since it started. */
  neverInSync(): string[] {
    return this.#ids().filter((id) => !this.#inSync.has(id))
  }

  /** Returns the actor that holds a node's credits, or undefined if the node has no recent heartbeat. */
  actorOf(node: string): ActorId | undefined {
    return this.#heartbeats.get(node)?.actor
  }

  get(id: string): ClusterNode | undefined {
    return this.has(id) ? this.#shown(id, countByNode(this.#sources).get(id) ?? 0) : undefined
  }

  has(id: string): boolean {
    return this.#sources.nodeRecords.get(id) !== undefined || this.#heartbeats.has(id)
  }

  /** Returns all nodes that are registered or are sending heartbeats, sorted by id. */
  list(counts: ReadonlyMap<string, number> = countByNode(this.#sources)): ClusterNode[] {
    return this.#ids().map((id) => this.#shown(id, counts.get(id) ?? 0))
  }

  #ids(): string[] {
    return [...new Set([...this.#sources.nodeRecords.ids(), ...this.#heartbeats.keys()])].sort()
  }

  #shown(id: string, vmCount: number): ClusterNode {
    const fields = this.#sources.nodeRecords.get(id) as NodeFields | undefined
    const heartbeat = this.#heartbeats.get(id)
    return {
      id,
      status: 'active',
      ...fields,
      alive: heartbeat !== undefined,
      ...(heartbeat !== undefined && {
        lastHeartbeat: new Date(heartbeat.atMs).toISOString(),
        digest: heartbeat.digest,
      }),
      ...(heartbeat?.usage !== undefined && { usage: heartbeat.usage }),
      vmCount,
    }
  }
}
