/** What a tenant uses, and how much it may use. Operators change the limits, and block a tenant. */
import type { LimitChange, LimitName, TenantQuota } from '@joinery/server'
import { type ReactElement, useState } from 'react'
import { send, withQuery } from '../api.ts'
import { Badge, bytesText } from '../ui/parts.tsx'
import { useAnswer } from '../use-answer.ts'
import { useWrite } from '../use-write.ts'
import { ConfirmButton } from './confirm-button.tsx'
import { bytesIn } from './formats.ts'

export interface LimitsProps {
  readonly tenant: string
  readonly isOperator: boolean
  readonly version: number
}

const countText = (count: number): string => count.toLocaleString('en')
const countIn = (text: string): number => Number(text.replaceAll(',', ''))

interface Amount {
  readonly name: LimitName
  readonly title: string
  readonly text: (amount: number) => string
  /** `NaN` for a text that is no amount. */
  readonly read: (text: string) => number
}

const amounts: readonly Amount[] = [
  { name: 'documents', title: 'Documents', text: countText, read: countIn },
  { name: 'bytes', title: 'Size of documents', text: bytesText, read: bytesIn },
  { name: 'connections', title: 'Connections', text: countText, read: countIn },
  { name: 'operationsPerSecond', title: 'Operations per second', text: countText, read: countIn },
]

type Draft = { readonly [Name in LimitName]?: string }

export function Limits({ tenant, isOperator, version }: LimitsProps): ReactElement | null {
  const [changed, setChanged] = useState(0)
  const [draft, setDraft] = useState<Draft>({})
  const { value: quota } = useAnswer<TenantQuota>(withQuery('api/limits', { tenant }), version + changed)
  const { failure, write } = useWrite()
  if (quota === undefined) return null
  const post = (what: 'limits' | 'block', body: object): void =>
    write(async () => {
      await send('POST', withQuery(`api/${what}`, { tenant }), body)
      setDraft({})
      setChanged((count) => count + 1)
    })
  const isBlocked = quota.limits.connections === 0 && quota.limits.operationsPerSecond === 0
  return (
    <section className="card" aria-label="Limits">
      <div className="controls">
        <h2>Limits {isBlocked && <Badge kind="bad">blocked</Badge>}</h2>
        {isOperator && <Block tenant={tenant} isBlocked={isBlocked} onChange={(body) => post('block', body)} />}
      </div>
      <form
        className="quotas"
        onSubmit={(event) => {
          event.preventDefault()
          post('limits', changeOf(draft))
        }}
      >
        {amounts.map((amount) => (
          <Row
            key={amount.name}
            amount={amount}
            quota={quota}
            text={draft[amount.name]}
            onChange={isOperator ? (text) => setDraft({ ...draft, [amount.name]: text }) : undefined}
          />
        ))}
        {isOperator && (
          <div className="actions">
            {Object.keys(draft).length > 0 && (
              <button type="submit" className="main">
                Save limits
              </button>
            )}
            <button type="button" onClick={() => post('limits', defaults)}>
              Same as for all tenants
            </button>
          </div>
        )}
      </form>
      <p className="refused" role="alert">
        {failure}
      </p>
    </section>
  )
}

const defaults: LimitChange = Object.fromEntries(amounts.map(({ name }) => [name, 'default']))

/**
 * What was typed, as a request. An empty field removes the limit. The form is not sent with a text that is no amount.
 */
function changeOf(draft: Draft): LimitChange {
  const typed = amounts.filter(({ name }) => draft[name] !== undefined)
  return Object.fromEntries(
    typed.map(({ name, read }) => [name, draft[name]?.trim() === '' ? null : read(draft[name] ?? '')]),
  )
}

interface RowProps {
  readonly amount: Amount
  readonly quota: TenantQuota
  /** What was typed. */
  readonly text: string | undefined
  /** Absent for those who may only look. */
  readonly onChange: ((text: string) => void) | undefined
}

function Row({ amount: { name, title, text: textOf, read }, quota, text, onChange }: RowProps): ReactElement {
  const { used = 0, limit } = { used: quota.used[name], limit: quota.limits[name] }
  const limitText = limit === undefined ? '' : textOf(limit)
  const isAmount = text === undefined || text.trim() === '' || read(text) >= 0
  return (
    <div className="quota">
      <span>{title}</span>
      <span>{textOf(used)} in use</span>
      {limit === undefined ? <span /> : <meter min={0} max={Math.max(1, limit)} value={used} aria-label={title} />}
      {onChange === undefined ? (
        <span>{limitText === '' ? 'no limit' : `of ${limitText}`}</span>
      ) : (
        <input
          placeholder="no limit"
          aria-label={`Limit: ${title}`}
          aria-invalid={!isAmount}
          autoComplete="off"
          value={text ?? limitText}
          onChange={({ target }) => {
            target.setCustomValidity(target.value.trim() === '' || read(target.value) >= 0 ? '' : 'This is no amount.')
            onChange(target.value)
          }}
        />
      )}
    </div>
  )
}

interface BlockProps {
  readonly tenant: string
  readonly isBlocked: boolean
  readonly onChange: (body: { readonly isBlocked: boolean }) => void
}

function Block({ tenant, isBlocked, onChange }: BlockProps): ReactElement {
  if (isBlocked) {
    return (
      <button type="button" onClick={() => onChange({ isBlocked: false })}>
        Let {tenant} in again
      </button>
    )
  }
  return (
    <ConfirmButton
      label={`Block tenant ${tenant}`}
      text="Block tenant"
      question="Really block it"
      onConfirm={() => onChange({ isBlocked: true })}
    />
  )
}
