/** Cluster membership. The engine uses it only to choose peers; correctness never depends on it. */
import type { MemberNews, NodeId, PingMessage, PongMessage } from '../messages/messages.ts'
import type { Roster } from '../roster.ts'
import type { Links } from './links.ts'

export interface Membership {
  /** All members that are up, the node itself included. */
  readonly roster: Roster
  /** Measurements of the links to members. Absent if members are not probed. */
  readonly links?: Links
  readonly dueMs: number
  /** All known members, including those that are dead or have left. */
  readonly members: readonly MemberNews[]
  /** Whether `node` is a known member, up or down, other than the local node. */
  knows(node: NodeId): boolean
  start(): void
  /** Adds a node that the host has discovered. */
  meet(peer: { readonly node: NodeId; readonly region: string; readonly address: string }): void
  /** Records that a message arrived from `node`. */
  heard(node: NodeId): void
  receive(from: NodeId, message: PingMessage | PongMessage): void
  wake(): void
  /** Announces that the local node is leaving permanently. */
  leave(): void
}
