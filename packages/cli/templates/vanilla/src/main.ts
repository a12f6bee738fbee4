import './style.css'
import { bindText } from 'joinery/client/browser'
import { client } from './client.ts'
import { addItem, schema } from './list.ts'
import { me, type Person } from './person.ts'
import { showRows } from './rows.ts'
import { describeStatus } from './status.ts'

const find = <E extends Element>(selector: string): E => document.querySelector<E>(selector) as E

const doc = client.open('list', schema)

function showStatus(): void {
  const footer = find<HTMLElement>('footer')
  footer.textContent = describeStatus(doc.status)
  footer.dataset.connection = doc.status.connection
  footer.title = client.status.lastError?.message ?? ''
  find('[role=alert]').textContent = client.status.storage.warning ?? ''
}
doc.onStatus(showStatus)
client.onStatus(showStatus)
showStatus()

// Wait for the browser's local copy to load. This also works offline.
await doc.ready
for (const control of document.querySelectorAll('[disabled]')) control.removeAttribute('disabled')

// Several people can type here at the same time.
bindText(find<HTMLInputElement>('.title'), doc, (list) => list.title)

function showItems(): void {
  showRows(doc, find('.items'), find('template'))
}
doc.subscribe(showItems)
showItems()

function showPeople(): void {
  const others = [...doc.presence.others.values()].map(({ state }) => state as Person)
  const people = [{ ...me, name: `${me.name} (you)` }, ...others].map(({ name, colour }) => {
    const person = document.createElement('li')
    person.textContent = name
    person.style.borderColor = colour
    return person
  })
  find('.people').replaceChildren(...people)
}
doc.presence.set(me)
doc.presence.subscribe(showPeople)
showPeople()

find<HTMLFormElement>('form').addEventListener('submit', (event) => {
  event.preventDefault()
  const form = event.currentTarget as HTMLFormElement
  const name = String(new FormData(form).get('name')).trim()
  if (name !== '') doc.change((list) => addItem(list, name))
  form.reset()
})
