import { JoineryProvider, useDoc, usePresence, useStatus, useText, useValue } from 'joinery/client/react'
import { client } from './client.ts'
import { addItem, type Item, itemOf, itemsOf, removeItem, schema } from './list.ts'
import { me, type Person } from './person.ts'
import { describeStatus } from './status.ts'

export function App() {
  return (
    <JoineryProvider client={client}>
      <main>
        <header>
          <Title />
          <People />
        </header>
        <Items />
        <p>Open this page in a second window, then add something. A private window counts as another person.</p>
        <NewItem />
        <Status />
      </main>
    </JoineryProvider>
  )
}

/** The document. Any component can use it; it is opened only once. */
const useList = () => useDoc('list', schema)

/** Several people can type here at the same time. */
function Title() {
  const title = useText(useList(), (list) => list.title)
  return <input {...title} className="title" aria-label="Title" placeholder="Untitled list" autoComplete="off" />
}

function People() {
  const others = usePresence<Person>(useList(), me)
  return (
    <ul className="people" aria-label="Who is here">
      <li style={{ borderColor: me.colour }}>{me.name} (you)</li>
      {others.map(({ session, state }) => (
        <li key={session} style={{ borderColor: state.colour }}>
          {state.name}
        </li>
      ))}
    </ul>
  )
}

function Items() {
  const items = useValue(useList(), itemsOf)
  return (
    <ul className="items" aria-label="Items">
      {items.map((item) => (
        <Row key={item.id} {...item} />
      ))}
    </ul>
  )
}

function Row({ id, name, done }: Item) {
  const doc = useList()
  const text = useText(doc, (list) => itemOf(list, id)?.name)
  return (
    <li>
      <input
        type="checkbox"
        aria-label={name}
        checked={done}
        onChange={() => doc.change((list) => itemOf(list, id)?.done.set(!done))}
      />
      <input {...text} aria-label="Item" autoComplete="off" />
      <button type="button" aria-label={`Remove ${name}`} onClick={() => doc.change((list) => removeItem(list, id))}>
        ×
      </button>
    </li>
  )
}

function NewItem() {
  const doc = useList()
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

function Status() {
  const status = useStatus(useList())
  const { lastError, storage } = useStatus()
  return (
    <>
      <p role="alert">{storage.warning}</p>
      <footer role="status" data-connection={status.connection} title={lastError?.message}>
        {describeStatus(status)}
      </footer>
    </>
  )
}
