/** A request and an editor both write row and column ids. */
import { Doc, type Struct, specOf } from '@joinery/core'
import { addColumnAfter, addRowAfter, deleteColumn, moveTableColumn, moveTableRow } from '@tiptap/pm/tables'
import { describe, expect, test } from 'vitest'
import { at, open, outline, stored } from '../../../prosemirror/test/merging/edits.ts'
import { table } from '../../../prosemirror/test/tiptap/editors.ts'
import { applyLate } from '../../src/content/late/repair.ts'
import { writeRichText } from '../../src/content/rich-text/converters.ts'
import { isServerActor } from '../../src/documents/recovery.ts'
import { actor } from './rich-text-stories.ts'

const tableOf = (rows: string) => table(...rows.split(' / ').map((row) => row.split('|')))
const body = (doc: Doc) => doc.field('body', specOf<Struct>('struct'))

describe.each(['before the request', 'after it', 'after it, without a repair'])('an edit that arrives %s', (when) => {
  test.each([
    ['a|1|b / c|2|d', at('a', addRowAfter, 'xy'), 'a|1|b / x||y / c|2|d'],
    ['a|b / x|y / c|d', at('a', addColumnAfter, '12'), 'a|1|b / x||y / c|2|d'],
    ['b|a / d|c', at('a', addRowAfter, 'xy'), 'b|a / y|x / d|c'],
    ['a|b / x|y / c|d', at('a', moveTableColumn({ from: 0, to: 1 })), 'b|a / y|x / d|c'],
    ['a|1|b / c|2|d', at('a', moveTableRow({ from: 0, to: 1 })), 'c|2|d / a|1|b'],
    ['b / d', at('a', addRowAfter), 'b /  / d'],
    ['a|b|1 / c|d|2', at('a', deleteColumn), 'b|1 / d|2'],
  ])('merges with %s (%#)', async (sent, edit, wanted) => {
    const [editor] = await open([tableOf('a|b / c|d')])
    const [server, seen] = ['server', 'past'].map((name) =>
      Doc.load(editor.doc.snapshot(), { actor: actor(name) }),
    ) as [Doc, Doc]
    const changes: Uint8Array[] = []
    editor.doc.subscribe(({ origin, bytes }) => origin === 'local' && changes.push(bytes as Uint8Array))
    await edit(editor)
    if (when === 'before the request') for (const change of changes) server.apply(change)
    const prosemirror = { type: 'doc', content: [tableOf(sent)] }
    server.change(() => writeRichText(body(server), body(seen), { prosemirror }))
    if (when === 'after it') applyLate(server, { seen, changes, texts: [body(server)], isServer: isServerActor })
    editor.doc.apply(server.snapshot())
    expect(outline(stored(editor))).toBe(wanted)
  })
})
