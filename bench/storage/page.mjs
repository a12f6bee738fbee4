/** The page of the suite `storage`. */
import { HocuspocusProvider } from '@hocuspocus/provider'
import { defineSchema, text } from 'joinery'
import { createClient } from 'joinery/client'
import { browserStorage } from 'joinery/client/browser'
import { IndexeddbPersistence } from 'y-indexeddb'
import { Doc } from 'yjs'
import { openPageStore } from '../../packages/storage/dist/indexeddb/store.js'
import { fill } from './fill.mjs'

let shown = ''
let press
let transactions = 0

const { transaction } = IDBDatabase.prototype
IDBDatabase.prototype.transaction = function (...args) {
  transactions += 1
  return transaction.apply(this, args)
}

const show = (content) => {
  shown = content
}

globalThis.bench = {
  async joinery(url) {
    const storage = browserStorage({ name: 'joinery' })
    const client = createClient({ url, tenant: 'bench', nodeId: crypto.randomUUID(), storage })
    const doc = client.open('keys', defineSchema({ body: text() }))
    await doc.loaded
    doc.select(({ body }) => body.toString(), show)
    press = () => doc.change(({ body }) => body.insert(body.length, 'k'))
  },
  async yjs(url) {
    const document = new Doc()
    await new IndexeddbPersistence('yjs', document).whenSynced
    await new Promise((onSynced) => new HocuspocusProvider({ url, name: 'keys', document, onSynced }))
    const body = document.getText()
    body.observe(() => show(body.toString()))
    press = () => body.insert(body.length, 'k')
  },
  async type(keys, gapMs) {
    for (let left = keys; left > 0; left -= 1) {
      press()
      await new Promise((resolve) => setTimeout(resolve, gapMs))
    }
  },
  shown: () => shown,
  transactions: () => transactions,
  fill: async (bytes, compress) => fill(await openPageStore({ name: 'sizes', compress }), bytes),
}
