/** Who changed a document, when and what. Each entry leads to the value as it was then. */
import type { HistoryAnswer, HistoryEntry } from '@joinery/server'
import { type ReactElement, useState } from 'react'
import { withQuery } from '../api.ts'
import { Ago } from '../ui/parts.tsx'
import { Refusal } from '../ui/refusal.tsx'
import { useAnswer } from '../use-answer.ts'
import { whoText } from './formats.ts'
import { patchLines } from './patch-text.ts'

export interface DocumentHistoryProps {
  readonly tenant: string
  readonly id: string
  /** The current version. */
  readonly version: number
  /** The version that is shown. */
  readonly chosen: number
  readonly onChoose: (version: number) => void
}

export function DocumentHistory({ tenant, id, version, chosen, onChoose }: DocumentHistoryProps): ReactElement {
  const [before, setBefore] = useState('')
  const { value: page, refused } = useAnswer<HistoryAnswer>(withQuery('api/history', { tenant, id, before }), version)
  const next = page?.next
  return (
    <section className="changes">
      <h3>History</h3>
      {refused !== undefined && <Refusal refused={refused} wasThere />}
      {page?.entries.length === 0 && <p className="hint">Earlier changes were compacted.</p>}
      <ol>
        {page?.entries.map((entry) => (
          <Entry
            key={entry.version}
            entry={entry}
            isChosen={entry.version === chosen}
            onChoose={() => onChoose(entry.version)}
          />
        ))}
      </ol>
      <div className="actions">
        {before !== '' && (
          <button type="button" onClick={() => setBefore('')}>
            Latest changes
          </button>
        )}
        {next !== undefined && (
          <button type="button" onClick={() => setBefore(`${next}`)}>
            Earlier changes
          </button>
        )}
      </div>
    </section>
  )
}

interface EntryProps {
  readonly entry: HistoryEntry
  readonly isChosen: boolean
  readonly onChoose: () => void
}

/** Further changes of an entry are counted. */
const SHOWN_MAX = 3

function Entry({ entry, isChosen, onChoose }: EntryProps): ReactElement {
  const { version, time, message, patches } = entry
  const lines = patchLines(patches)
  return (
    <li aria-current={isChosen}>
      <p>
        <button type="button" className="link" onClick={onChoose}>
          <Ago time={time} />
          <span className="hidden">, version {version}</span>
        </button>
        <small className="clamped">{whoText(entry)}</small>
      </p>
      <div>
        {message !== undefined && <p>{message}</p>}
        {lines.slice(0, SHOWN_MAX).map((line, i) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the patches of an entry have no other name.
          <p key={i} className="clamped">
            {line}
          </p>
        ))}
        {lines.length > SHOWN_MAX && <small>and {lines.length - SHOWN_MAX} more changes</small>}
      </div>
    </li>
  )
}
