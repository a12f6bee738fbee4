import { createSSRApp, defineComponent, h, KeepAlive, reactive } from 'vue'
import { renderToString } from 'vue/server-renderer'
import { joinery, useCollection, useDoc, usePresence, useStatus, useText, useUndo, useValue } from '../../src/vue.ts'
import { cardsOf, client, fixture, nameAt, schema } from './fixture.ts'

const view = reactive({ id: 'a', index: 0, key: 1, isHidden: false, me: { name: 'Ann' }, where: { label: 'a' } })

const Board = defineComponent(() => {
  const doc = useDoc(() => view.id, schema)
  const name = useValue(doc, (root) => {
    fixture.selections += 1
    return nameAt(root, view.index)
  })
  const cards = useValue(doc, cardsOf)
  const field = useText(doc, (root) => nameAt(root, view.index))
  const [status, clientStatus, undo] = [useStatus(doc), useStatus(), useUndo(doc)]
  const others = usePresence(doc, view.me)
  const found = useCollection('', () => ({ schema, fields: ['label' as const], where: view.where }))
  return () => [
    h('p', { id: 'status' }, `${doc.value.isReady} ${status.value.connection} ${clientStatus.value.online}`),
    h('p', { id: 'name' }, `${name.value}`),
    h('p', { id: 'others' }, others.value.map(({ state }) => state.name).join()),
    h('p', { id: 'found' }, found.value.items.map(({ id }) => id).join()),
    h('p', { id: 'refusal' }, `${found.value.refusal !== undefined}`),
    h('p', { id: 'cards' }, cards.value.map(({ name }) => name).join('')),
    h('form', [h('input', { ref: field })]),
    h('button', { disabled: !undo.canUndo, onClick: undo.undo }, 'Undo'),
  ]
})

const app = createSSRApp(
  () => view.key > 0 && h(KeepAlive, { key: view.key }, [view.isHidden ? h('p') : h(Board)]),
).use(joinery(client))

if ('document' in globalThis) Object.assign(globalThis, { view, hydrate: () => void app.mount('main') })
else process.stdout.write(await renderToString(app))
