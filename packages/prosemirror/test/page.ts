/** An editor in a real page, with a client of a real server. */
import { defineSchema, richText } from '@joinery/core'
import { baseKeymap } from 'prosemirror-commands'
import { keymap } from 'prosemirror-keymap'
import { Schema } from 'prosemirror-model'
import { schema as basic } from 'prosemirror-schema-basic'
import { addListNodes } from 'prosemirror-schema-list'
import { EditorState, TextSelection } from 'prosemirror-state'
import { EditorView } from 'prosemirror-view'
import { createClient } from '../../client/src/index.ts'
import { cursorsPlugin, pastePlugin, redoCommand, richTextPlugin, undoCommand } from '../src/index.ts'
import { suggestionsPlugin, toggleSuggesting } from '../src/suggestions.ts'

const schema = defineSchema({ body: richText() })

async function open(url: string, id: string, name: string, color: string): Promise<void> {
  const client = createClient({ url, tenant: 'acme', nodeId: name, storage: 'memory', limits: { presenceMsMin: 5 } })
  const doc = client.open(id, schema)
  await doc.loaded
  const view = new EditorView(document.body.appendChild(document.createElement('main')), {
    state: EditorState.create({
      schema: basic,
      plugins: [
        richTextPlugin(doc, ({ body }) => body),
        suggestionsPlugin(doc, { by: name }),
        cursorsPlugin(doc.presence, { name, color }),
        keymap({ 'Mod-z': undoCommand(doc.undo), 'Mod-y': redoCommand(doc.undo) }),
        keymap(baseKeymap),
      ],
    }),
  })
  const placeCaret = (position: number): void => {
    view.dispatch(view.state.tr.setSelection(TextSelection.create(view.state.doc, position)))
    view.focus()
  }
  Object.assign(globalThis, {
    view,
    doc,
    placeCaret,
    suggest: () => toggleSuggesting(view.state, view.dispatch.bind(view)),
  })
}

/** Returns the document of an editor with lists after a paste. */
function pasted(html: string): string {
  const lists = new Schema({ nodes: addListNodes(basic.spec.nodes, 'paragraph block*', 'block') })
  const view = new EditorView(document.body, {
    state: EditorState.create({ schema: lists, plugins: [pastePlugin(lists)] }),
  })
  view.pasteHTML(html)
  return `${view.state.doc}`
}

Object.assign(globalThis, { openEditor: open, pasted })
