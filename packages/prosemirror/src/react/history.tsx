/** A React component that lists a text's changes, previews earlier versions and restores them. */
import type { RichText } from '@joinery/core'
import { textPathOf } from '@joinery/core/internal'
import type { Schema } from 'prosemirror-model'
import type { Plugin } from 'prosemirror-state'
import { type ReactElement, type ReactNode, useState } from 'react'
import { richTextSchema } from '../editing/schema.ts'
import type { LastingVersion, PastChange, PastDocument } from '../history/past-document.ts'
import { namesOf, type Row, rowsOf } from '../history/rows.ts'
import { describe } from '../history/sessions.ts'
import type { BoundDocument } from '../plugin.ts'
import { type EarlierVersion, EMPTY, PastVersion } from './past-version.tsx'
import { useHistory } from './use-history.ts'

export type { LastingVersion, PastChange, PastChanges, PastDocument } from '../history/past-document.ts'
export type { EarlierVersion } from './past-version.tsx'

/** A document whose history can be read, and in which a version can be restored. */
interface EditedDocument<R> extends PastDocument {
  /** The document's id. The view starts afresh when it changes. */
  readonly id: string
  /** Used to make restoring a version an undo step of its own. */
  readonly undo?: { stopGrouping(): void }
  /** Makes one atomic change, with a message for the history. */
  change(mutate: (root: R) => void, options: { readonly message: string }): unknown
}

/** Props of `RichTextHistory`. */
export interface RichTextHistoryProps<R, V extends EarlierVersion> {
  /** The open document that contains the rich text. */
  readonly doc: Omit<BoundDocument<R>, 'subscribe'> & EditedDocument<R>
  /** Selects the rich text field from the document's root. */
  readonly select: (root: R) => RichText | undefined
  /** Reads an earlier version: `async (version) => ({ text: (await readVersion(doc, version)).body })`. */
  readonly read: (version: number) => Promise<V>
  /** Lists named versions and checkpoints: `() => listVersions(doc)`. Without it, only recent changes are shown. */
  readonly versions?: () => Promise<readonly LastingVersion[]>
  /** Deletes a named version: `(version) => deleteVersion(doc, version)`. */
  readonly onDeleteVersion?: (version: number) => Promise<void>
  /** Returns the display name of a change's author. Defaults to the user id or the device name. */
  readonly nameOf?: (change: PastChange) => string
  /** The editor schema. Defaults to `richTextSchema`. Must be the same object on every render. */
  readonly schema?: Schema
  /** Plugins for the preview, to render content that the schema alone cannot, such as images. */
  readonly plugins?: readonly Plugin[]
  /** Hides the controls that restore and delete versions. */
  readonly readOnly?: boolean
  /** Overrides the default restore, which only sets the text. `message` is meant for the history entry. */
  readonly onRestore?: (then: V, message: string) => void
  /** Renders extra content above the preview, such as the document's title in that version. */
  readonly above?: (then: V) => ReactNode
  /** Shown beside the heading, such as a button that names the current version. `reload` updates the list. */
  readonly children?: ReactNode | ((reload: () => void) => ReactNode)
}

/** Lists the earlier versions of a rich text, shows the selected one, and lets the user restore it. */
export function RichTextHistory<R, V extends EarlierVersion>(props: RichTextHistoryProps<R, V>): ReactElement {
  // Remount when the document changes, so that the previous document's history is never shown.
  return <History key={props.doc.id} {...props} />
}

function History<R, V extends EarlierVersion>(props: RichTextHistoryProps<R, V>): ReactElement {
  const { doc, select, read, nameOf = nameOfDefault, schema = richTextSchema, plugins = [] } = props
  const { readOnly, above, onDeleteVersion, children } = props
  const { entries, next, versions, isUnreachable, loadOlder, reload } = useHistory(doc, props.versions)
  const [shown, setShown] = useState<Row>()
  const remove = shown?.kind === 'named' && !readOnly ? onDeleteVersion : undefined
  const text = select(doc.root)
  const [field] = text ? textPathOf(text) : []
  const restore = (then: V, message: string): void => {
    // Make the restore a separate undo step.
    doc.undo?.stopGrouping()
    if (props.onRestore) props.onRestore(then, message)
    else doc.change((root) => select(root)?.set(then.text ?? EMPTY), { message })
    doc.undo?.stopGrouping()
  }
  return (
    <section className="history" aria-label="History">
      <header>
        <h2>History</h2>
        {typeof children === 'function' ? children(reload) : children}
      </header>
      {isUnreachable && <p role="alert">The history is on the server, which cannot be reached now.</p>}
      <ol>
        {rowsOf({ entries, next }, versions).map((entry) => (
          <li key={`${entry.kind} ${entry.version}`}>
            <button type="button" onClick={() => setShown(entry)}>
              <time dateTime={new Date(entry.madeAtMs).toISOString()}>{timeOf(entry)}</time>
              <strong>{namesOf(entry, nameOf)}</strong>
              <span className={entry.message === undefined ? '' : 'is-named'}>
                {entry.kind === 'checkpoint' ? 'Earlier edits' : describe(entry, field)}
              </span>
            </button>
          </li>
        ))}
      </ol>
      {next !== undefined && (
        <button type="button" onClick={loadOlder}>
          Older changes
        </button>
      )}
      {shown && (
        <PastVersion
          key={shown.version}
          time={timeOf(shown)}
          read={() => read(shown.version)}
          now={() => select(doc.root)?.toJSON() ?? EMPTY}
          schema={schema}
          plugins={plugins}
          above={above}
          onRestore={readOnly ? undefined : (then) => restore(then, `Restored the version of ${timeOf(shown)}`)}
          onDelete={remove && (() => remove(shown.version).then(reload))}
          onClose={() => setShown(undefined)}
        />
      )}
    </section>
  )
}

const nameOfDefault = ({ who, node }: PastChange): string => who?.replace(/^\w+:/, '') ?? node

const timeOf = ({ madeAtMs }: PastChange): string =>
  new Date(madeAtMs).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })
