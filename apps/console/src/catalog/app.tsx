/** The page of a catalog, with views for its entries, its conflicts and its node. */
import type { ReactElement } from 'react'
import { Frame, useView } from '../ui/frame.tsx'
import { MissingData } from '../ui/missing-data.tsx'
import { useAnswer } from '../use-answer.ts'
import { useLive } from '../use-live.ts'
import { Conflicts } from './conflicts.tsx'
import { Entries } from './entries.tsx'
import { EntryPanel } from './entry-panel.tsx'
import { type Contested, nameIn, type Page, type Status } from './model.ts'
import { Node } from './node.tsx'
import { usePlace } from './use-place.ts'

const names = ['entries', 'conflicts', 'node'] as const
const CONFLICTS = '/catalog/conflicts?limit=100&partial=1'

export function App(): ReactElement {
  const live = useLive('/events')
  const { version } = live
  const view = useView(names)
  const places = usePlace()
  const { value: status } = useAnswer<Status>('/catalog/status', version)
  const { value: conflicts } = useAnswer<Page<Contested>>(CONFLICTS, version)
  const views = [
    { name: 'entries', title: 'Entries' },
    { name: 'conflicts', title: 'Conflicts', count: countOf(conflicts) },
    { name: 'node', title: 'Node' },
  ] as const
  const { place, isStep, go, correct } = places
  const opened = nameIn(place.entry)
  const close = (): void => {
    // Goes back in the history, so that the back button does not open the entry again.
    if (isStep) history.back()
    else correct({ entry: '' })
  }
  return (
    <Frame title={status?.node ?? 'Joinery catalog'} region={status?.region} views={views} view={view} live={live}>
      <MissingData path="/catalog/roster" version={version} incomplete={status?.incomplete} />
      {view === 'entries' && <Entries places={places} status={status} version={version} />}
      {view === 'conflicts' && conflicts && <Conflicts page={conflicts} onOpen={(entry) => go({ entry })} />}
      {view === 'node' && status && <Node status={status} />}
      {opened && <EntryPanel key={place.entry} name={opened} version={version} onClose={close} />}
    </Frame>
  )
}

function countOf(conflicts: Page<Contested> | undefined): string | undefined {
  if (conflicts === undefined || conflicts.items.length === 0) return undefined
  return `${conflicts.items.length}${conflicts.cursor === undefined ? '' : '+'}`
}
