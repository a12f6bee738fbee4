/** Shows the same selectors in React, Vue and Svelte. */
import { createElement } from 'react'
import { createRoot } from 'react-dom/client'
import { mount } from 'svelte'
import { createApp, h } from 'vue'
import { createClient } from '../../src/index.ts'
import { useValue } from '../../src/react.ts'
import { useValue as vueValue } from '../../src/vue.ts'
import { type Root, schema } from './fixture.ts'
import { selectors } from './selectors.ts'
import Views from './views.svelte'

const doc = createClient({ url: location.hash.slice(1), tenant: 'acme', nodeId: 'page', storage: 'memory' }).open(
  'site',
  schema,
)
const section = () => document.body.appendChild(document.createElement('section'))

const ReactView = ({ selector }: { readonly selector: (root: Root) => unknown }) =>
  JSON.stringify(useValue(doc, selector))

const vueViews = selectors.map((selector) => ({
  setup() {
    const selected = vueValue(doc, selector)
    return () => JSON.stringify(selected.value)
  },
}))

void doc.loaded.then(() => {
  createRoot(section()).render(selectors.map((selector, key) => createElement(ReactView, { selector, key })))
  createApp(() => vueViews.map((view) => h(view))).mount(section())
  mount(Views, { target: section(), props: { doc } })
})
