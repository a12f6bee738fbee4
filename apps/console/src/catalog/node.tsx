/** This node, the other nodes, and whether they are in sync. */
import type { ReactElement } from 'react'
import { Badge, secondsText, Table, Tile } from '../ui/parts.tsx'
import type { Status } from './model.ts'

export function Node({ status }: { readonly status: Status }): ReactElement {
  const { node, members, forks } = status
  const others = members.filter((member) => member.node !== node)
  return (
    <>
      {forks.length > 0 && <Forked count={forks.length} />}
      <Statistics status={status} others={others.length} />
      <section className="card">
        <h2>Other nodes</h2>
        {others.length === 0 ? <Alone /> : <Others status={status} others={others} />}
      </section>
      <About status={status} />
    </>
  )
}

function Statistics({ status, others }: { readonly status: Status; readonly others: number }): ReactElement {
  const { entries, peers, sync, deltas } = status
  const { differsSeconds, averageSeconds, unconfirmed, waiting } = sync
  return (
    <dl className="tiles" aria-label="Statistics">
      <Tile title="Entries" note={`${entries.snapshots} snapshots, ${entries.images} images`}>
        {entries.snapshots + entries.images}
      </Tile>
      <Tile title="Nodes connected" note={`of ${others}`}>
        {peers.length}
      </Tile>
      <Tile
        title="In sync"
        note={averageSeconds === 0 ? 'always, so far' : `differences last ${secondsText(averageSeconds)} on average`}
      >
        {inSync(others, differsSeconds)}
      </Tile>
      <Tile title="Unconfirmed" note="changes that no other node has confirmed yet">
        {unconfirmed}
      </Tile>
      <Tile title="Waiting" note="changes that arrived before earlier ones">
        {waiting}
      </Tile>
      <Tile title="Deltas applied" note={`${deltas.stale} already known, ${deltas.refused} rejected`}>
        {deltas.applied}
      </Tile>
    </dl>
  )
}

function inSync(others: number, differsSeconds: number): string {
  if (others === 0) return '-'
  return differsSeconds === 0 ? 'Yes' : `No, for ${secondsText(differsSeconds)}`
}

function Alone(): ReactElement {
  return (
    <p className="hint">
      This node has no peers. Connect it to others with <code>--secret</code> and <code>--peers</code>, or transfer its
      changes through <code>/crdt/delta</code>.
    </p>
  )
}

function Forked({ count }: { readonly count: number }): ReactElement {
  return (
    <p className="card refused" role="alert">
      {count === 1 ? 'One actor has' : `${count} actors have`} conflicting histories: two nodes run on copies of the
      same data. Give one of them a new data directory.
    </p>
  )
}

interface OthersProps {
  readonly status: Status
  readonly others: Status['members']
}

function Others({ status: { peers }, others }: OthersProps): ReactElement {
  const connected = new Set(peers.map(({ node }) => node))
  return (
    <Table caption="Other nodes" titles={['Node', 'Region', 'State', 'Connection', 'Address']}>
      {others.map(({ node, region, state, address }) => (
        <tr key={node}>
          <th scope="row">{node}</th>
          <td>{region}</td>
          <td>
            <Badge kind={state === 'alive' ? 'good' : state === 'left' ? 'plain' : 'bad'}>{state}</Badge>
          </td>
          <td>{connected.has(node) ? 'connected' : 'not connected'}</td>
          <td>{address === '' ? '-' : address}</td>
        </tr>
      ))}
    </Table>
  )
}

function About({ status }: { readonly status: Status }): ReactElement {
  const { node, region, address, storeId, digest, consumers } = status
  const facts = [
    ['Node', node],
    ['Region', region],
    ['Address', address === '' ? 'none' : address],
    ['Store id', storeId],
    ['Digest', digest],
    ['Delta consumers', `${consumers}`],
  ] as const
  return (
    <section className="card">
      <h2>This node</h2>
      <dl className="facts">
        {facts.map(([title, text]) => (
          <div key={title}>
            <dt>{title}</dt>
            <dd>{text}</dd>
          </div>
        ))}
      </dl>
      <p className="hint">Nodes with the same digest have identical catalogs.</p>
    </section>
  )
}
