/** The application of `page.mjs` with Yjs, y-indexeddb and Hocuspocus. */
import { HocuspocusProvider } from '@hocuspocus/provider'
import { IndexeddbPersistence, storeState } from 'y-indexeddb'
import { Doc, Map as SharedMap } from 'yjs'
import { measurePage, until } from './page.mjs'

measurePage(async ({ url, database, id }) => {
  const document = new Doc()
  const [items, stamps] = [document.getArray('items'), document.getArray('stamps')]
  const fields = { items, stamps, notes: document.getText('notes') }
  const storage = await new IndexeddbPersistence(database, document).whenSynced
  const provider = new HocuspocusProvider({ url, name: id, document })
  return {
    field: (name) => fields[name],
    change: (edit) => document.transact(edit),
    observe(name, listener) {
      fields[name].observe(listener)
      return () => fields[name].unobserve(listener)
    },
    addItem: (title) => items.push([new SharedMap([['title', title]])]),
    titleOf: (index) => items.get(index).get('title'),
    finish: (index) => items.get(index).set('done', true),
    addTag: (tag) => document.getMap('tags').set(tag, true),
    addStamp: (ms) => stamps.push([ms]),
    isLive: () => provider.isSynced,
    saved: () => until(() => provider.isSynced && !provider.hasUnsyncedChanges),
    async close() {
      provider.destroy()
      // Compacts the stored updates, so that opening is measured at its fastest.
      await storeState(storage)
      await storage.destroy()
    },
  }
})
