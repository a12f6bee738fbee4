/** The data of the cluster page, which is updated whenever the cluster changes. */
import type { ClusterNode, ClusterStats, Conflict } from '@joinery/cluster'
import type { MaybeIncomplete } from '@joinery/node'
import { useEffect, useRef, useState } from 'react'
import { useAnswer } from '../use-answer.ts'
import { type Live, useLive } from '../use-live.ts'

export interface Overview {
  readonly stats: ClusterStats & MaybeIncomplete
  readonly nodes: readonly ClusterNode[]
  readonly conflicts: readonly Conflict[]
  readonly rate: Rate
}

/** Bytes per second since the previous update. */
interface Rate {
  readonly sent: number
  readonly received: number
}

export interface ClusterView {
  readonly overview: Overview | undefined
  readonly live: Live
}

export function useCluster(): ClusterView {
  const live = useLive('/v1/watch')
  const stats = useAnswer<Overview['stats']>('/v1/stats', live.version).value
  const nodes = useAnswer<{ nodes: ClusterNode[] }>('/v1/nodes', live.version).value?.nodes
  const conflicts = useAnswer<{ conflicts: Conflict[] }>('/v1/conflicts?partial=1', live.version).value?.conflicts
  const rate = useRate(stats)
  const isRead = stats !== undefined && nodes !== undefined && conflicts !== undefined
  return { overview: isRead ? { stats, nodes: nodes.toSorted(byId), conflicts, rate } : undefined, live }
}

const { compare } = new Intl.Collator(undefined, { numeric: true })

/** In natural order: node2 before node10. */
function byId(a: ClusterNode, b: ClusterNode): number {
  return compare(a.id, b.id)
}

function useRate(stats: ClusterStats | undefined): Rate {
  const [rate, setRate] = useState<Rate>({ sent: 0, received: 0 })
  const before = useRef<{ readonly traffic: ClusterStats['traffic']; readonly atMs: number }>(undefined)
  useEffect(() => {
    if (stats === undefined) return
    const { traffic } = stats
    const now = { traffic, atMs: performance.now() }
    const last = before.current
    before.current = now
    if (last === undefined) return
    const seconds = (now.atMs - last.atMs) / 1000
    const since = (to: number, from: number): number => Math.max(0, to - from) / seconds
    setRate({
      sent: since(traffic.sentBytes, last.traffic.sentBytes),
      received: since(traffic.receivedBytes, last.traffic.receivedBytes),
    })
  }, [stats])
  return rate
}
