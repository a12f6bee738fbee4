/** Small pages with each bundler: ours, and the same page on Yjs. */
import { fileURLToPath } from 'node:url'
import { bundlers, weighPage } from '../../scripts/size/bundlers.mjs'
import { withPackedProject } from '../../scripts/size/packed.mjs'
import { pages } from '../../scripts/size/pages.mjs'

const BENCH = fileURLToPath(new URL('..', import.meta.url))
const YJS_PAGE = `
  import { IndexeddbPersistence } from 'y-indexeddb'
  import { WebsocketProvider } from 'y-websocket'
  import { Doc } from 'yjs'
  const doc = new Doc()
  const notes = doc.getText('notes')
  const storage = new IndexeddbPersistence('notes', doc)
  new WebsocketProvider(location.origin, 'notes', doc)
  doc.on('update', () => document.body.replaceChildren(JSON.stringify(doc)))
  await storage.whenSynced
  onkeydown = ({ key }) => notes.insert(0, key)`

async function rowOf(subject, has, source, home) {
  const weights = {}
  for (const bundler of Object.keys(bundlers)) weights[bundler] = await weighPage(source, bundler, home)
  return { subject, has, weights }
}

export function measurePages() {
  return withPackedProject(async (project) => {
    const rows = []
    for (const [has, source] of Object.entries(pages)) rows.push(await rowOf('joinery', has, source, project))
    return [...rows, await rowOf('yjs', 'text, y-websocket, y-indexeddb', YJS_PAGE, BENCH)]
  })
}
