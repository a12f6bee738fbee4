/** The page of a cluster, with four views. */
import type { ReactElement } from 'react'
import { Frame, useView } from '../ui/frame.tsx'
import { MissingData } from '../ui/missing-data.tsx'
import { Conflicts } from './conflicts.tsx'
import { Machines } from './machines.tsx'
import { Nodes } from './nodes.tsx'
import { Summary } from './summary.tsx'
import { type ClusterView, useCluster } from './use-cluster.ts'

const names = ['summary', 'machines', 'nodes', 'conflicts'] as const

type ViewName = (typeof names)[number]

export function App(): ReactElement {
  const cluster = useCluster()
  const view = useView(names)
  const { overview, live } = cluster
  const conflicts = overview?.conflicts.length ?? 0
  const views = [
    { name: 'summary', title: 'Summary' },
    { name: 'machines', title: 'Machines' },
    { name: 'nodes', title: 'Nodes' },
    { name: 'conflicts', title: 'Conflicts', count: conflicts === 0 ? undefined : `${conflicts}` },
  ] as const
  return (
    <Frame
      title={overview?.stats.node ?? 'Joinery cluster'}
      region={overview?.stats.region}
      views={views}
      view={view}
      live={live}
    >
      <MissingData path="/v1/roster" version={live.version} incomplete={overview?.stats.incomplete} />
      <View view={view} cluster={cluster} />
    </Frame>
  )
}

function View({ view, cluster }: { readonly view: ViewName; readonly cluster: ClusterView }): ReactElement | null {
  const { overview, live } = cluster
  if (overview === undefined) return null
  if (view === 'machines') return <Machines overview={overview} version={live.version} />
  if (view === 'nodes') return <Nodes overview={overview} />
  if (view === 'conflicts') return <Conflicts conflicts={overview.conflicts} />
  return <Summary overview={overview} />
}
