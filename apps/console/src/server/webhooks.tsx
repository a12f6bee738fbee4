/** The webhooks of a tenant, and the events that their receivers have refused. */
import type { RefusedDelivery, WebhookRow, WebhooksAnswer } from '@joinery/server'
import { type ReactElement, useState } from 'react'
import { send, withQuery } from '../api.ts'
import { Ago, Badge, sentence, Table, timeText } from '../ui/parts.tsx'
import { useAnswer } from '../use-answer.ts'
import { useWrite } from '../use-write.ts'

export interface WebhooksProps {
  readonly tenant: string
  readonly version: number
}

export function Webhooks({ tenant, version }: WebhooksProps): ReactElement | null {
  const [replayed, setReplayed] = useState(0)
  const { value: answer } = useAnswer<WebhooksAnswer>(withQuery('api/webhooks', { tenant }), version + replayed)
  const { failure, write } = useWrite()
  if (answer === undefined) return null
  const replay = (id: string): void =>
    write(async () => {
      await send('POST', withQuery('api/webhooks/replay', { tenant, id }))
      setReplayed((count) => count + 1)
    })
  return (
    <section className="card" aria-label="Webhooks">
      <h2>Webhooks</h2>
      <p className="refused" role="alert">
        {failure}
      </p>
      {answer.webhooks.length === 0 && (
        <p className="empty">
          This tenant has no webhooks. <code>joinery webhooks add</code> creates one.
        </p>
      )}
      {answer.webhooks.map((webhook) => (
        <Item key={webhook.id} webhook={webhook} onReplay={() => replay(webhook.id)} />
      ))}
    </section>
  )
}

interface ItemProps {
  readonly webhook: WebhookRow
  readonly onReplay: () => void
}

function Item({ webhook, onReplay }: ItemProps): ReactElement {
  const { id, url, documents = 'all documents', failing, refused } = webhook
  return (
    <article className="webhook" aria-label={url}>
      <div className="controls">
        <h3>
          {url} <State webhook={webhook} />
        </h3>
        {refused.length > 0 && (
          <button type="button" aria-label={`Send again to ${url}`} onClick={onReplay}>
            Send again
          </button>
        )}
      </div>
      <p className="hint">
        <code>{id}</code> for {documents}
      </p>
      {failing !== undefined && (
        <p>
          First refused <Ago time={failing.since} />. {sentence(failing.reason)}
        </p>
      )}
      {refused.length > 0 && <Refused refused={refused} />}
    </article>
  )
}

function State({ webhook: { failing, disabledAt } }: { readonly webhook: WebhookRow }): ReactElement {
  if (disabledAt !== undefined) return <Badge kind="bad">disabled</Badge>
  return failing === undefined ? <Badge kind="good">ok</Badge> : <Badge kind="bad">events wait</Badge>
}

function Refused({ refused }: { readonly refused: readonly RefusedDelivery[] }): ReactElement {
  const titles = ['Document', 'Event', 'Refused', 'Attempts', 'Answer', 'Next attempt']
  return (
    <Table className="compact rows" caption="Refused events" titles={titles} numbers={['Attempts']}>
      {refused.map(({ document, type, version, since, attempts, reason, answer, next }) => (
        <tr key={document}>
          <th scope="row" title={document}>
            {document}
          </th>
          <td data-title="Event" title={`version ${version}`}>
            {type.replace('document.', '')}
          </td>
          <td data-title="Refused">
            <Ago time={since} />
          </td>
          <td data-title="Attempts" className="number">
            {attempts.toLocaleString()}
          </td>
          <td data-title="Answer" title={`${reason}\n${answer ?? ''}`}>
            {answer ?? reason}
          </td>
          <td data-title="Next attempt">{next === undefined ? 'given up' : timeText(next)}</td>
        </tr>
      ))}
    </Table>
  )
}
