/** The application of `page.mjs` with Joinery. */
import { defineSchema, ewFlag, list, lww, orMap, orSet, struct, text } from 'joinery'
import { createClient } from 'joinery/client'
import { browserStorage } from 'joinery/client/browser'
import { measurePage } from './page.mjs'

const schema = defineSchema({
  title: lww(),
  items: list(struct({ title: lww(), done: ewFlag() })),
  tags: orSet(),
  members: orMap(),
  notes: text(),
  stamps: list(),
})

measurePage(async ({ url, nodeId, database, id }) => {
  const client = createClient({ url, tenant: 'bench', nodeId, storage: browserStorage({ name: database }) })
  const doc = client.open(id, schema)
  await doc.ready
  return {
    field: (name) => doc.root[name],
    change: (edit) => doc.change(edit),
    observe: (name, listener) => doc.select([name], listener),
    addItem: (title) => doc.root.items.create(doc.root.items.length).title.set(title),
    titleOf: (index) => doc.root.items.get(index).title.value,
    finish: (index) => doc.root.items.get(index).done.enable(),
    addTag: (tag) => doc.root.tags.add(tag),
    addStamp: (ms) => doc.root.stamps.push(ms),
    isLive: () => doc.status.connection === 'live',
    saved: () => doc.saved(),
    close: () => client.close(),
  }
})
