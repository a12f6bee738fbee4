/** The rules, the nodes that own their shards, and the progress of handovers. */
import type { NodePlacementStatus, RuleStatus } from '@joinery/node'
import type { ReactElement } from 'react'
import { Badge, Meter, sentence, Table, Tile } from '../ui/parts.tsx'

interface Props {
  readonly status: NodePlacementStatus
}

export function Placement({ status }: Props): ReactElement {
  const total = (figure: 'shards' | 'owned' | 'underReplicated' | 'unavailable'): number =>
    status.rules.reduce((sum, rule) => sum + rule[figure], 0)
  return (
    <>
      <dl className="tiles" aria-label="Statistics">
        <Tile title="Shards on this node" note={`of ${total('shards')}; receiving ${status.receiving}`}>
          {total('owned')}
        </Tile>
        <Tile title="Shards with too few copies" note={`${total('unavailable')} without a running owner`}>
          {total('underReplicated')}
        </Tile>
        <Tile title="Documents to hand over" note={`${status.handOver.done} done`}>
          {status.handOver.remaining}
        </Tile>
      </dl>
      <HandOver status={status} />
      <Rules status={status} />
      <Nodes status={status} />
    </>
  )
}

function HandOver({ status: { handOver, isErasing, residue } }: Props): ReactElement | null {
  const { done, remaining, copied = 0, to } = handOver
  if (remaining === 0 && !isErasing && residue === undefined) return null
  return (
    <section className="card">
      <h2>Handover</h2>
      <Meter label="Documents handed over" value={remaining === 0 ? 1 : (done + copied) / (done + remaining)} />
      {remaining > 0 && <p>Waiting for {to.join(', ')}.</p>}
      {remaining === 0 && isErasing && <p>Erasing the documents from the store.</p>}
      {residue !== undefined && <p>{sentence(residue)}</p>}
    </section>
  )
}

const ruleTitles = ['Pattern', 'Regions', 'Nodes', 'Copies', 'Shards here', 'State']

function Rules({ status }: Props): ReactElement {
  return (
    <section className="card">
      <h2>Rules</h2>
      <Table caption="Rules" titles={ruleTitles} numbers={['Copies', 'Shards here']}>
        {status.rules.map((rule) => (
          <tr key={rule.pattern}>
            <th scope="row">
              {rule.pattern} {rule.lazy && <Badge kind="plain">lazy</Badge>}{' '}
              {rule.confined && <Badge kind="plain">confined</Badge>}
            </th>
            <td>{rule.regions?.join(', ') ?? 'any'}</td>
            <td>{rule.nodes?.join(', ') ?? 'any'}</td>
            <td className="number">{rule.copies}</td>
            <td className="number">
              {rule.owned} of {rule.shards}
            </td>
            <td>
              <Badge kind={rule.underReplicated === 0 ? 'good' : 'bad'}>{stateOf(rule)}</Badge>
            </td>
          </tr>
        ))}
      </Table>
    </section>
  )
}

function stateOf({ underReplicated, unavailable }: RuleStatus): string {
  if (underReplicated === 0) return 'all owners up'
  return `${underReplicated} with too few copies${unavailable === 0 ? '' : `, ${unavailable} unavailable`}`
}

const nodeNumbers = ['Shards', 'Documents to hand over']

function Nodes({ status }: Props): ReactElement {
  return (
    <section className="card">
      <h2>Nodes</h2>
      <Table caption="Nodes" titles={['Node', 'Region', 'State', ...nodeNumbers]} numbers={nodeNumbers}>
        {status.nodes.map(({ node, region, isUp, isRetired, shards, handingOver }) => (
          <tr key={node}>
            <th scope="row">{node}</th>
            <td>{region}</td>
            <td>
              <Badge kind={isUp ? 'good' : 'bad'}>{isUp ? 'up' : 'down'}</Badge>{' '}
              {isRetired && <Badge kind="plain">retired</Badge>}
            </td>
            <td className="number">{shards}</td>
            <td className="number">{handingOver ?? '-'}</td>
          </tr>
        ))}
      </Table>
    </section>
  )
}
