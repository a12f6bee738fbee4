/**
 * API keys: what they allow, and whether they are valid. Their secrets are not stored, so nobody can see them again.
 */
import type { KeyPage, KeyRecord } from '@joinery/server'
import { type ReactElement, useState } from 'react'
import { send, withQuery } from '../api.ts'
import { Ago, Badge, Table } from '../ui/parts.tsx'
import { useAnswer } from '../use-answer.ts'
import { useWrite } from '../use-write.ts'
import { ConfirmButton } from './confirm-button.tsx'
import { NewKey } from './new-key.tsx'

export interface KeysProps {
  readonly title: string
  /** Empty for operators. */
  readonly tenant: string
  readonly version: number
}

export function Keys({ title, tenant, version }: KeysProps): ReactElement {
  const [changed, setChanged] = useState(0)
  const [isAdding, setAdding] = useState(false)
  const { value: page } = useAnswer<KeyPage>(`api/keys?tenant=${encodeURIComponent(tenant)}`, version + changed)
  const { failure, write } = useWrite()
  const onChange = (): void => setChanged((count) => count + 1)
  const revoke = (id: string): void =>
    write(async () => {
      await send('DELETE', withQuery('api/keys', { id }))
      onChange()
    })
  return (
    <section className="card" aria-label={title}>
      <div className="controls">
        <h2>{title}</h2>
        <button type="button" className="main" onClick={() => setAdding(true)}>
          New key
        </button>
      </div>
      <p className="refused" role="alert">
        {failure}
      </p>
      {page?.total === 0 && <p className="empty">This tenant has no keys.</p>}
      {page !== undefined && page.total > 0 && <Rows title={title} keys={page.keys} onRevoke={revoke} />}
      {page !== undefined && page.total > page.keys.length && (
        <p className="hint">
          and {(page.total - page.keys.length).toLocaleString()} more, which <code>joinery keys list</code> prints
        </p>
      )}
      {isAdding && <NewKey tenant={tenant} onCreated={onChange} onClose={() => setAdding(false)} />}
    </section>
  )
}

interface RowsProps {
  readonly title: string
  readonly keys: readonly KeyRecord[]
  readonly onRevoke: (id: string) => void
}

function Rows({ title, keys, onRevoke }: RowsProps): ReactElement {
  return (
    <Table className="compact rows" caption={title} titles={['Name', 'Id', 'Allows', 'Created', 'State']} hasActions>
      {keys.map((key) => (
        <tr key={key.id}>
          <th scope="row" title={key.name}>
            {key.name || '(no name)'}
          </th>
          <td data-title="Id">
            <code>{key.id}</code>
          </td>
          <td data-title="Allows" title={scopeText(key)}>
            {scopeText(key)}
          </td>
          <td data-title="Created">
            <Ago time={key.createdAt} />
          </td>
          <td data-title="State">
            <State record={key} />
          </td>
          <td className="number">
            {key.revokedAt === undefined && (
              <ConfirmButton
                label={`Revoke ${key.name || key.id}`}
                text="Revoke"
                question="Really revoke"
                onConfirm={() => onRevoke(key.id)}
              />
            )}
          </td>
        </tr>
      ))}
    </Table>
  )
}

function State({ record: { revokedAt, expiresAt } }: { readonly record: KeyRecord }): ReactElement {
  if (revokedAt !== undefined) return <Badge kind="plain">revoked</Badge>
  if (expiresAt === undefined) return <Badge kind="good">valid</Badge>
  const day = new Date(expiresAt).toLocaleDateString()
  return Date.parse(expiresAt) > Date.now() ? (
    <Badge kind="good">until {day}</Badge>
  ) : (
    <Badge kind="plain">expired {day}</Badge>
  )
}

function scopeText({ isOperator, role, documents, node }: KeyRecord): string {
  if (isOperator) return 'this console'
  const limits = [
    role === undefined ? undefined : `as ${role}`,
    documents === undefined ? undefined : `in ${documents.join(', ')}`,
    node === undefined ? undefined : `from device ${node}`,
  ].filter((limit) => limit !== undefined)
  return limits.length === 0 ? 'everything' : limits.join(' ')
}
