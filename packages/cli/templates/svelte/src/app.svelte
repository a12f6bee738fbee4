<script lang="ts">
import { setClient, useDoc, usePresence, useStatus, useText, useValue } from 'joinery/client/svelte'
import { client } from './client.ts'
import ItemRow from './item-row.svelte'
import { addItem, itemsOf, schema } from './list.ts'
import { me } from './person.ts'
import { describeStatus } from './status.ts'

setClient(client)
const doc = useDoc('list', schema)
const title = useText(doc, (list) => list.title)
const items = useValue(doc, itemsOf)
const others = usePresence(doc, me)
const status = useStatus(doc)
const clientStatus = useStatus()
let name = $state('')

function add(event: SubmitEvent) {
  event.preventDefault()
  if (name.trim() !== '') doc.current.change((list) => addItem(list, name.trim()))
  name = ''
}
</script>

<main>
  <header>
    <input {@attach title} class="title" aria-label="Title" placeholder="Untitled list" autocomplete="off" />
    <ul class="people" aria-label="Who is here">
      <li style:border-color={me.colour}>{me.name} (you)</li>
      {#each others.current as { session, state } (session)}
        <li style:border-color={state.colour}>{state.name}</li>
      {/each}
    </ul>
  </header>
  <ul class="items" aria-label="Items">
    {#each items.current as item (item.id)}
      <ItemRow {...item} />
    {/each}
  </ul>
  <p>Open this page in a second window, then add something. A private window counts as another person.</p>
  <form onsubmit={add}>
    <input bind:value={name} aria-label="New item" placeholder="Add an item" readonly={!doc.current.isReady} />
    <button type="submit">Add</button>
  </form>
  <p role="alert">{clientStatus.current.storage.warning}</p>
  <footer role="status" data-connection={status.current.connection} title={clientStatus.current.lastError?.message}>
    {describeStatus(status.current)}
  </footer>
</main>
