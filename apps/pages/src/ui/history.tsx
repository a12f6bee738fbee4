/** Who changed the page, when, and what it was like before. */
import { ClientError, deleteVersion, listVersions, nameVersion, readVersion } from '@joinery/client'
import { openFiles } from '@joinery/client/files'
import { useClient, useValue } from '@joinery/client/react'
import { RichTextHistory } from '@joinery/prosemirror/react/history'
import type { Schema } from '@tiptap/pm/model'
import { type ReactElement, useMemo, useState } from 'react'
import { useAccess } from '../../../todo/src/ui/use-access.ts'
import { pictureViews } from '../editor/pictures.ts'
import { type PastPage, restore } from '../history/restore.ts'
import { addWriterName, nameOfAuthor } from '../history/writers.ts'
import { isPrivate, type Page } from '../model.ts'
import { useAsk } from './ask.tsx'

async function readPage(doc: Page, version: number): Promise<PastPage> {
  const { title = '', body = { type: 'doc', content: [] } } = await readVersion(doc, version)
  return { title, text: body }
}

export function History({ doc, schema }: { readonly doc: Page; readonly schema: Schema }): ReactElement {
  const client = useClient()
  const plugins = useMemo(() => (client ? [pictureViews(openFiles(client), doc.id)] : []), [client, doc])
  // The names may arrive later than the history.
  useValue(doc, ({ writers }) => writers.toJSON())
  const { canEdit } = useAccess(doc, 'body')
  return (
    <RichTextHistory
      doc={doc}
      select={({ body }) => body}
      read={(version) => readPage(doc, version)}
      versions={() => listVersions(doc)}
      onDeleteVersion={(version) => deleteVersion(doc, version)}
      nameOf={(entry) => nameOfAuthor(doc, entry)}
      readOnly={!canEdit}
      schema={schema}
      plugins={plugins}
      above={({ title }) => <p className="past-title">{title || 'Untitled'}</p>}
      onRestore={(then, message) => restore(doc, then, message)}
    >
      {(reload) => canEdit && <NameVersion doc={doc} onNamed={reload} />}
    </RichTextHistory>
  )
}

function NameVersion({ doc, onNamed }: { readonly doc: Page; readonly onNamed: () => void }): ReactElement {
  const ask = useAsk()
  const [problem, setProblem] = useState('')
  const askAndName = async (): Promise<void> => {
    setProblem('')
    const title = isPrivate(doc.id) ? 'Name this version (the server can read the name)' : 'Name this version'
    const name = await ask({ title, placeholder: 'Such as “Sent to the printer”', action: 'Save' })
    if (!name) return
    // The list shows who named it. This also sends a page that has only its seed, and is not on the server yet.
    addWriterName(doc)
    await nameVersion(doc, name)
    onNamed()
  }
  return (
    <>
      <button type="button" onClick={() => void askAndName().catch((error: unknown) => setProblem(explain(error)))}>
        Name this version
      </button>
      {problem !== '' && <p role="alert">The version was not named: {problem}.</p>}
    </>
  )
}

function explain(error: unknown): string {
  if (!(error instanceof ClientError)) return String(error)
  return error.code === 'CLIENT_OFFLINE' ? 'the server cannot be reached' : (error.problem?.detail ?? error.message)
}
