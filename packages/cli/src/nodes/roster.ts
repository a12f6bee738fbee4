/** Shows the roster of a node, a cluster or a catalog, and warns of the data that it says is missing. */
import type { RosterNode, RosterStatus, StopCheck, SyncState } from '@joinery/node'
import { UsageError } from '../failures/failure.ts'
import { type Output, printLine } from '../process/output.ts'
import { printable } from '../process/printable.ts'

const gaps: Readonly<Record<string, string>> = {
  'catching-up': 'has not caught up since it started, so it may lack recent writes and deletions',
  'never-synced': 'has never synced with its cluster, so it may lack any data and rules',
  'copies-lost': 'has lost its store and has not synced since, so it may lack any data and rules',
  fenced:
    'has missed a removal of tombstones and does not replicate: an empty store loses the writes that only it has, and `rejoin` restores deleted documents',
} satisfies Partial<Record<SyncState, string>>

/** Completes a sentence about a node that lacks its cluster's data. Returns undefined for any other state. */
export function gapText(state: string | null | undefined): string | undefined {
  return state && Object.hasOwn(gaps, state) ? gaps[state] : undefined
}

export function printWarnings(stderr: Output, roster: RosterStatus): void {
  const gap = gapText(roster.state)
  if (gap !== undefined) printLine(stderr, `Warning: this node ${gap}`)
  for (const { node, lostShards } of roster.nodes) {
    if (lostShards === 0) continue
    const loss = `documents may be missing, because shards were lost with the former store of ${node} (${lostShards})`
    printLine(stderr, printable(`Warning: ${loss}. Run joinery node accept-loss there to end this warning.`))
  }
}

export function printRoster(stdout: Output, roster: RosterStatus, json: boolean): void {
  if (json) printLine(stdout, roster)
  else for (const node of roster.nodes) printLine(stdout, printable(nodeLine(node)))
}

/** Throws unless the node may be stopped, so that a script can wait for success. */
export function printStopCheck(stdout: Output, check: StopCheck, json: boolean): void {
  const { mayStop, shards, nodes } = check
  if (json || mayStop) printLine(stdout, json ? check : 'The node may be stopped.')
  if (mayStop) return
  throw new UsageError(
    `no other node has a current copy of ${shards === 1 ? 'a shard' : `${shards} shards`} of this node`,
    nodes.length > 0
      ? printable(`Wait until these nodes run and have caught up: ${nodes.join(', ')}`)
      : 'That data is unavailable while the node is stopped.',
  )
}

function nodeLine({
  node,
  region,
  address,
  isUp,
  downSeconds,
  hasSynced,
  storesReplaced,
  lostShards,
}: RosterNode): string {
  const states = [
    isUp ? 'up' : downSeconds > 0 ? `down for ${Math.round(downSeconds)} s` : 'down',
    ...(hasSynced === false ? [storesReplaced > 0 ? 'copies lost' : 'never synced'] : []),
    ...(lostShards > 0 ? [`lost shards: ${lostShards}`] : []),
  ]
  return `${node}  ${region}  ${address || '-'}  ${states.join(', ')}`
}
