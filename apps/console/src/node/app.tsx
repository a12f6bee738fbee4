/** The page of a document node. */
import type { NodePlacementStatus } from '@joinery/node'
import type { ReactElement } from 'react'
import { Frame } from '../ui/frame.tsx'
import { MissingData } from '../ui/missing-data.tsx'
import { useAnswer } from '../use-answer.ts'
import { useLive } from '../use-live.ts'
import { Placement } from './placement.tsx'

interface Overview {
  readonly node: string
  readonly region: string
  readonly placement?: NodePlacementStatus
}

const views = [{ name: 'placement', title: 'Placement' }]

export function App(): ReactElement {
  const live = useLive('/v1/watch')
  const { value } = useAnswer<Overview>(live.version > 0 ? '/v1/placement' : undefined, live.version)
  return (
    <Frame title={value?.node ?? 'Joinery node'} region={value?.region} views={views} view="placement" live={live}>
      <MissingData path="/v1/roster" version={live.version} />
      {value && (value.placement?.rules.length ? <Placement status={value.placement} /> : <NoRules />)}
    </Frame>
  )
}

function NoRules(): ReactElement {
  return (
    <section className="card">
      <h2>Rules</h2>
      <p>
        There are no rules, so every node stores every document. Add one with <code>joinery node place</code>.
      </p>
    </section>
  )
}
