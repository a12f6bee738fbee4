/** A dialog that previews an earlier version of a text and can restore it. */
import type { RichDocument } from '@joinery/core'
import type { Schema } from 'prosemirror-model'
import type { Plugin } from 'prosemirror-state'
import { type ReactElement, type ReactNode, useEffect, useId, useRef, useState } from 'react'
import { showPastText } from '../history/past-text.ts'

/** The content of an earlier version. Applications can extend it with other fields, such as a title. */
export interface EarlierVersion {
  /** Undefined if the text did not exist in that version. */
  readonly text: RichDocument | undefined
}

export const EMPTY: RichDocument = { type: 'doc', content: [] }

interface PastVersionProps<V extends EarlierVersion> {
  readonly time: string
  readonly read: () => Promise<V>
  readonly now: () => RichDocument
  readonly schema: Schema
  readonly plugins: readonly Plugin[]
  readonly above: ((then: V) => ReactNode) | undefined
  /** Undefined if the text is read-only. */
  readonly onRestore: ((then: V) => void) | undefined
  /** Undefined unless the dialog shows a named version that may be deleted. */
  readonly onDelete: (() => Promise<void>) | undefined
  readonly onClose: () => void
}

export function PastVersion<V extends EarlierVersion>(props: PastVersionProps<V>): ReactElement {
  const { time, schema, above, onRestore, onDelete, onClose } = props
  const latest = useRef(props)
  latest.current = props
  const dialog = useRef<HTMLDialogElement>(null)
  const paper = useRef<HTMLDivElement>(null)
  const title = useId()
  const [then, setThen] = useState<V>()
  const [problem, setProblem] = useState('')
  const [isMarked, setMarked] = useState(true)
  useEffect(() => {
    const { current } = dialog
    current?.showModal()
    return () => current?.close()
  }, [])
  useEffect(() => {
    latest.current.read().then(setThen, (error: unknown) => setProblem(explain(error)))
  }, [])
  useEffect(() => {
    const { now, plugins } = latest.current
    if (!then || !paper.current) return
    return showPastText(paper.current, { past: then.text ?? EMPTY, now: isMarked ? now() : undefined, schema, plugins })
  }, [then, isMarked, schema])
  const showNotDeleted = ({ message }: Error): void => setProblem(`The version was not deleted: ${message}`)
  return (
    <dialog ref={dialog} className="past" aria-labelledby={title} onCancel={onClose}>
      <header>
        <h2 id={title}>{time}</h2>
        <label>
          <input type="checkbox" checked={isMarked} onChange={() => setMarked(!isMarked)} />
          Show what has changed since
        </label>
        {onRestore && (
          <button
            type="button"
            className="is-main"
            disabled={!then}
            onClick={() => {
              if (then) onRestore(then)
              onClose()
            }}
          >
            Restore this version
          </button>
        )}
        {onDelete && <DeleteButton onDelete={() => void onDelete().then(onClose, showNotDeleted)} />}
        <button type="button" onClick={onClose}>
          Close
        </button>
      </header>
      {problem !== '' && <p role="alert">{problem}</p>}
      {then && above?.(then)}
      <div ref={paper} />
    </dialog>
  )
}

/** A delete button that requires a second click to confirm, because deleting a version cannot be undone. */
function DeleteButton({ onDelete }: { readonly onDelete: () => void }): ReactElement {
  const [isAsked, setAsked] = useState(false)
  return (
    <button type="button" onClick={isAsked ? onDelete : () => setAsked(true)} onBlur={() => setAsked(false)}>
      {isAsked ? 'Delete permanently' : 'Delete this version'}
    </button>
  )
}

function explain(error: unknown): string {
  const { code, problem, message } = Object(error) as Error & { code?: string; problem?: { status?: number } }
  if (code === 'CLIENT_OFFLINE') return 'Earlier versions are on the server, which cannot be reached now.'
  const isGone = problem?.status === 404 || problem?.status === 410
  return isGone ? 'The server no longer has this version.' : `This version cannot be loaded: ${message}`
}
