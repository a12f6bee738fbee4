<script lang="ts">
import { useDoc, useText } from 'joinery/client/svelte'
import { type Item, itemOf, removeItem, schema } from './list.ts'

const { id, name, done }: Item = $props()
// Any component can use the document; it is opened only once.
const doc = useDoc('list', schema)
const text = useText(doc, (list) => itemOf(list, id)?.name)
const toggle = () => doc.current.change((list) => itemOf(list, id)?.done.set(!done))
const remove = () => doc.current.change((list) => removeItem(list, id))
</script>

<li>
  <input type="checkbox" aria-label={name} checked={done} onchange={toggle} />
  <input {@attach text} aria-label="Item" autocomplete="off" />
  <button type="button" aria-label="Remove {name}" onclick={remove}>×</button>
</li>
