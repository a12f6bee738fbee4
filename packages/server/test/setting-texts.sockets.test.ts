// @vitest-environment jsdom
/** Every way to set a whole text merges concurrent replacements alike. */
import { EditorView } from '@codemirror/view'
import { type Doc, defineSchema, type Fields, richText, text } from '@joinery/core'
import { linkedData } from '@joinery/core/json-ld'
import { fromMarkdown, toMarkdown } from '@joinery/prosemirror/markdown'
import { describe, expect, test } from 'vitest'
import { bindText } from '../../client/src/browser/text-binding.ts'
import type { LiveDoc } from '../../client/src/index.ts'
import { sharedText } from '../../codemirror/src/index.ts'
import { team } from '../../core/test/revocable/users.ts'
import { Editor } from '../../prosemirror/test/editor.ts'
import { startTeam } from './live/team.ts'

/** Sets a text, replaces it concurrently with each of `replacements`, and returns the merged text. */
type Way = (first: string, replacements: readonly string[]) => string | Promise<string>

const fields = { plain: text(), rich: richText() }
const data = linkedData({ context: { note: 'urn:note' }, text: ['note'] })
const withData = defineSchema({ ...fields, data })
type Root = Fields<typeof fields & { data: typeof data }>

function inLibrary(set: (root: Root, value: string) => unknown, get: (root: Root) => string): Way {
  return (first, replacements) => {
    const { users, ann, sync } = team(withData, (root) => set(root, first))
    for (const [i, value] of replacements.entries()) users[i]?.edit((root) => set(root, value))
    sync()
    return get(ann.doc.root)
  }
}

type Replica = Doc<typeof edited.fields>
/** Opens an editor, changes its text from `first` to `value`, and closes it. */
type Editing = (doc: Replica, first: string, value: string) => void | Promise<void>

const edited = defineSchema({ plain: text(), body: richText() })

function inEditor(field: keyof typeof edited.fields, edit: Editing): Way {
  return async (first, replacements) => {
    const { ann, ben, sync } = team(edited, ({ plain, body }) => [plain.set(first), body.set(fromMarkdown(first))])
    for (const [i, value] of replacements.entries()) await edit((i === 0 ? ann : ben).doc, first, value)
    sync()
    return `${ann.doc.root[field]}`
  }
}

/** Yields the keys of a user who types over each word that differs, with the range that each key replaces. */
function* retyping(first: string, value: string): Generator<{ from: number; to: number; key: string }> {
  const wanted = value.split(' ')
  for (const [i, { 0: word, index }] of [...[...first.matchAll(/\S+/g)].entries()].reverse()) {
    if (word === wanted[i]) continue
    for (const [typed, key] of [...`${wanted[i]}`].entries())
      yield { from: index + typed, to: index + (typed || word.length), key }
  }
}

async function inProseMirror(doc: Replica, edit: (editor: Editor) => void): Promise<void> {
  const editor = await new Editor(doc as unknown as Editor['doc']).ready()
  edit(editor)
  editor.close()
}

const setContent: Editing = (doc, _, value) =>
  inProseMirror(doc, ({ state: { tr, schema }, view }) =>
    view.dispatch(tr.replaceWith(0, tr.doc.content.size, schema.node('paragraph', null, schema.text(value)))),
  )

const typeInProseMirror: Editing = (doc, first, value) =>
  inProseMirror(doc, (editor) => {
    for (const { from, to, key } of retyping(first, value)) editor.select(from + 1, to + 1).type(key)
  })

const typeInCodeMirror: Editing = (doc, first, value) => {
  const view = new EditorView({ doc: first, extensions: sharedText(doc, ({ plain }) => plain) })
  for (const { from, to, key } of retyping(first, value)) view.dispatch({ changes: { from, to, insert: key } })
  view.destroy()
}

const typeInTextarea: Editing = (doc, first, value) => {
  const element = document.createElement('textarea')
  const unbind = bindText(element, doc as unknown as LiveDoc<typeof edited.fields>, ({ plain }) => plain)
  for (const { from, to, key } of retyping(first, value)) {
    element.setSelectionRange(from, to)
    element.dispatchEvent(new InputEvent('beforeinput'))
    element.setRangeText(key, from, to, 'end')
    element.dispatchEvent(new InputEvent('input'))
  }
  unbind()
}

type Request = (value: string, version: number) => [method: string, path: string, body: object]

function overHttp(field: keyof typeof fields, requestOf: (field: string) => Request): Way {
  return async (first, replacements) => {
    const at = await startTeam({
      schemas: { note: { schema: defineSchema(fields), editor: 'tiptap' } },
    })
    const { version } = (await at.call('backend', 'PUT', 'docs/note', { value: { [field]: first } })).json
    for (const [i, value] of replacements.entries()) {
      const { status } = await at.call(i === 0 ? 'anna' : 'ben', ...requestOf(field)(value, version))
      expect(status).toBe(200)
    }
    return (await at.call('backend', 'GET', 'docs/note')).json.value[field].trimEnd()
  }
}

const put =
  (field: string): Request =>
  (value, version) => ['PUT', 'docs/note', { version, value: { [field]: value } }]
const assign =
  (field: string): Request =>
  (value, since) => ['POST', 'docs/note/ops', { type: 'doc', since, ops: [{ path: [field], type: 'assign', value }] }]

const ways: Record<string, Way> = {
  'text.set': inLibrary(
    ({ plain }, value) => plain.set(value),
    ({ plain }) => `${plain}`,
  ),
  'richText.set': inLibrary(
    ({ rich }, value) => rich.set(fromMarkdown(value)),
    ({ rich }) => toMarkdown(rich.toJSON()).trimEnd(),
  ),
  'a text of linked data': inLibrary(
    ({ data }, value) => data.node('urn:a').text('note').set(value),
    ({ data }) => `${data.node('urn:a').text('note')}`,
  ),
  'new content in ProseMirror': inEditor('body', setContent),
  'typing in ProseMirror': inEditor('body', typeInProseMirror),
  'PUT of a text': overHttp('plain', put),
  'PUT of Markdown': overHttp('rich', put),
  'assign of a text': overHttp('plain', assign),
  'assign of Markdown': overHttp('rich', assign),
  'typing in CodeMirror': inEditor('plain', typeInCodeMirror),
  'typing in a textarea': inEditor('plain', typeInTextarea),
}

describe.each(Object.entries(ways))('%s', (_, merge) => {
  test('keeps replacements of different words', async () => {
    const replacements = ['Bob will bring the red wine on Sunday', 'Ann will bring the white wine on Friday']
    expect(await merge('Ann will bring the red wine on Friday', replacements)).toBe(
      'Bob will bring the white wine on Sunday',
    )
  })

  test.each([
    ['100', '300', '150'],
    ['Friday', 'Sunday', 'Monday'],
  ])('keeps both replacements of %s as whole words', async (first, one, other) => {
    const merged = await merge(`It is ${first} now`, [`It is ${one} now`, `It is ${other} now`])
    expect([`It is ${one} ${other} now`, `It is ${other} ${one} now`]).toContain(merged)
  })
})
