<script>
import { useCollection, useDoc, usePresence, useStatus, useText, useUndo, useValue } from '../../src/svelte.ts'
import { cardsOf, fixture, nameAt, schema } from './fixture.ts'

const { view } = $props()
const doc = useDoc(() => view.id, schema)
const name = useValue(doc, (root) => {
  fixture.selections += 1
  return nameAt(root, view.index)
})
const cards = useValue(doc, cardsOf)
const caret = $state({ selection: undefined })
const field = useText(doc, (root) => nameAt(root, view.index), {
  onSelect: (selection) => Object.assign(caret, { selection }),
})
const [status, clientStatus, undo] = [useStatus(doc), useStatus(), useUndo(doc)]
const others = usePresence(doc, () => view.me)
const found = useCollection('', () => ({ schema, fields: ['label'], where: view.where }))
</script>

<p id="status">{doc.current.isReady} {status.current.connection} {clientStatus.current.online}</p>
<p id="name">{String(name.current)}</p>
<p id="others">{others.current.map(({ state }) => state.name).join()}</p>
<p id="found">{found.current.items.map(({ id }) => id).join()}</p>
<p id="refusal">{found.current.refusal !== undefined}</p>
<p id="cards">{#each cards.current as card (card.id)}{card.name}{/each}</p>
<form><input {@attach field} /></form>
<button type="button" disabled={!undo.canUndo} onclick={undo.undo}>Undo</button>
