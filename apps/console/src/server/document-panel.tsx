/** One document: who has it open, its value now or at an earlier version, and its history. */
import type { ConnectionPage, DocumentRow, ReadableValue } from '@joinery/server'
import type { ReactElement } from 'react'
import { withQuery } from '../api.ts'
import { JsonTree } from '../ui/json-tree.tsx'
import { Panel } from '../ui/panel.tsx'
import { Badge, bytesText } from '../ui/parts.tsx'
import { isGone, Refusal } from '../ui/refusal.tsx'
import { useAnswer } from '../use-answer.ts'
import { DocumentHistory } from './document-history.tsx'
import type { Address } from './use-address.ts'

export interface DocumentPanelProps {
  readonly tenant: string
  readonly id: string
  readonly address: Address
  readonly version: number
}

export function DocumentPanel({ tenant, id, address, version }: DocumentPanelProps): ReactElement {
  const { place, correct } = address
  const named = { tenant, id }
  const { value: state, refused } = useAnswer<DocumentRow>(withQuery('api/state', named), version)
  const question = state && withQuery('api/document', { ...named, version: place.version })
  const shown = useAnswer<ReadableValue>(question, state?.version ?? 0)
  const people = useAnswer<ConnectionPage>(withQuery('api/connections', { tenant, document: id }), version)
  const isCurrent = place.version === '' || place.version === `${state?.version}`
  return (
    <Panel title={id} isAside onClose={() => correct({ document: '', version: '' })}>
      {refused !== undefined && <Refusal refused={refused} wasThere={state !== undefined} />}
      {state !== undefined && !isGone(refused) && (
        <div className="sections">
          <p className="hint">
            {[state.type, `version ${state.version.toLocaleString()}`, state.bytes && bytesText(state.bytes)]
              .filter(Boolean)
              .join(' · ')}
          </p>
          <People page={people.value} />
          <section>
            <header>
              <h3>{isCurrent ? 'Value' : `Value at version ${Number(place.version).toLocaleString()}`}</h3>
              {!isCurrent && (
                <button type="button" className="link" onClick={() => correct({ version: '' })}>
                  Show the current one
                </button>
              )}
            </header>
            {shown.refused === undefined ? (
              shown.value !== undefined && <JsonTree value={shown.value.value} richTexts={shown.value.richTexts} />
            ) : shown.refused.code === 'DOCUMENT_ENCRYPTED' ? (
              <p className="hint">This document is encrypted. Only the devices of its members can read it.</p>
            ) : (
              <Refusal refused={shown.refused} wasThere />
            )}
          </section>
          <DocumentHistory
            {...named}
            version={state.version}
            chosen={isCurrent ? state.version : Number(place.version)}
            onChoose={(chosen) => correct({ version: `${chosen}` })}
          />
        </div>
      )}
    </Panel>
  )
}

function People({ page }: { readonly page: ConnectionPage | undefined }): ReactElement | null {
  if (page === undefined) return null
  const { connections, total } = page
  return (
    <section>
      <h3>Connected now</h3>
      {total === 0 ? (
        <p className="hint">Nobody has it open.</p>
      ) : (
        <p className="dots">
          {connections.map(({ id, node, who }) => (
            <Badge key={id} kind="good">
              {who === undefined || who === `node:${node}` ? node : `${who} (${node})`}
            </Badge>
          ))}
          {total > connections.length && <Badge kind="plain">{total - connections.length} more</Badge>}
        </p>
      )}
    </section>
  )
}
