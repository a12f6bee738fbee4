'use client'

import type { DocOf } from 'joinery/client'
import type { PreloadedDocument } from 'joinery/client/preload'
import { JoineryProvider, useClient, useDoc, usePresence, useStatus, useText, useValue } from 'joinery/client/react'
import { usePreloadedDoc } from 'joinery/client/react/preload'
import { openClient } from './client.ts'
import { addItem, type Item, itemOf, itemsOf, removeItem, schema } from './list.ts'
import { me, type Person } from './person.ts'
import { describeStatus } from './status.ts'

export function App({ list }: { list: PreloadedDocument }) {
  return (
    <JoineryProvider client={openClient}>
      <List list={list} />
    </JoineryProvider>
  )
}

type Props = { doc: DocOf<typeof schema> }

function List({ list }: { list: PreloadedDocument }) {
  // Read-only, with the server's content, until the browser has caught up.
  const doc = usePreloadedDoc(list, schema)
  return (
    <main>
      <header>
        <Title doc={doc} />
        <People doc={doc} />
      </header>
      <Items doc={doc} />
      <p>Open this page in a second window, then add something. A private window counts as another person.</p>
      <NewItem doc={doc} />
      <Status id={list.id} />
    </main>
  )
}

/** Several people can type here at the same time. */
function Title({ doc }: Props) {
  const title = useText(doc, (list) => list.title)
  return <input {...title} className="title" aria-label="Title" placeholder="Untitled list" autoComplete="off" />
}

function People({ doc }: Props) {
  const others = usePresence<Person>(doc, me)
  // Only the browser knows who this is.
  const isBrowser = useClient() !== undefined
  return (
    <ul className="people" aria-label="Who is here">
      {isBrowser && <li style={{ borderColor: me.colour }}>{me.name} (you)</li>}
      {others.map(({ session, state }) => (
        <li key={session} style={{ borderColor: state.colour }}>
          {state.name}
        </li>
      ))}
    </ul>
  )
}

function Items({ doc }: Props) {
  const items = useValue(doc, itemsOf)
  return (
    <ul className="items" aria-label="Items">
      {items.map((item) => (
        <Row key={item.id} doc={doc} {...item} />
      ))}
    </ul>
  )
}

function Row({ doc, id, name, done }: Props & Item) {
  const text = useText(doc, (list) => itemOf(list, id)?.name)
  return (
    <li>
      <input
        type="checkbox"
        aria-label={name}
        checked={done}
        disabled={!doc.isReady}
        onChange={() => doc.change((list) => itemOf(list, id)?.done.set(!done))}
      />
      <input {...text} aria-label="Item" autoComplete="off" />
      <button
        type="button"
        disabled={!doc.isReady}
        aria-label={`Remove ${name}`}
        onClick={() => doc.change((list) => removeItem(list, id))}
      >
        ×
      </button>
    </li>
  )
}

function NewItem({ doc }: Props) {
  const add = (form: FormData) => {
    const name = String(form.get('name')).trim()
    if (name !== '') doc.change((list) => addItem(list, name))
  }
  return (
    <form action={add}>
      <input name="name" aria-label="New item" placeholder="Add an item" autoComplete="off" readOnly={!doc.isReady} />
      <button type="submit">Add</button>
    </form>
  )
}

/** Uses the open document, since a preview does not follow the connection. */
function Status({ id }: { id: string }) {
  const doc = useDoc(id, schema)
  const status = useStatus(doc)
  const { lastError, storage } = useStatus()
  return (
    <>
      <p role="alert">{storage.warning}</p>
      <footer role="status" data-connection={status.connection} title={lastError?.message}>
        {doc.isReady || status.lastError ? describeStatus(status) : 'Connecting'}
      </footer>
    </>
  )
}
