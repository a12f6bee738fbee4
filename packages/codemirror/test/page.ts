/** An editor in a real page, with a document that tests change from elsewhere, too. */
import { defaultKeymap } from '@codemirror/commands'
import { EditorView, keymap } from '@codemirror/view'
import { defineSchema, text } from '@joinery/core'
import { createClient } from '../../client/src/index.ts'
import { cursors, sharedText, undoKeys } from '../src/index.ts'

const schema = defineSchema({ notes: text() })

async function open(url: string, id: string, name: string): Promise<void> {
  const client = createClient({ url, tenant: 'acme', nodeId: name, storage: 'memory', limits: { presenceMsMin: 5 } })
  const doc = client.open(id, schema)
  await doc.loaded
  const view = new EditorView({
    parent: document.body,
    extensions: [
      sharedText(doc, (root) => root.notes),
      cursors(doc.presence, { name, color: '#a33' }),
      undoKeys(doc.undo),
      keymap.of(defaultKeymap),
    ],
  })
  Object.assign(globalThis, { view, doc })
}

Object.assign(globalThis, { openEditor: open })
