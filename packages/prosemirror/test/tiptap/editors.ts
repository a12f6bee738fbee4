/** Real TipTap editors, for test files with the environment `jsdom`. */
import type { RichNode } from '@joinery/core'
import { type AnyExtension, Editor, Extension, Node } from '@tiptap/core'
import StarterKit, { type StarterKitOptions } from '@tiptap/starter-kit'
import { expect, onTestFinished } from 'vitest'
import { richTextPlugin } from '../../src/index.ts'
import { suggestionsPlugin } from '../../src/suggestions.ts'
import { makeDoc, meet, setContent } from '../editor.ts'

export type Shared = ReturnType<typeof makeDoc>
export type BoundEditor = Editor & { readonly shared: Shared; readonly errors: unknown[] }

export interface Setup {
  readonly kit?: Partial<StarterKitOptions>
  readonly extensions?: readonly AnyExtension[]
}

export const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

export function createEditor(shared: Shared, { kit, extensions = [] }: Setup = {}): BoundEditor {
  const errors: unknown[] = []
  const binding = Extension.create({
    name: 'binding',
    addProseMirrorPlugins: () => [
      richTextPlugin(shared, ({ body }) => body, { onError: (error) => errors.push(error) }),
      suggestionsPlugin(shared, { by: shared.actor.id }),
    ],
  })
  const editor = new Editor({
    extensions: [StarterKit.configure({ undoRedo: false, ...kit }), ...extensions, binding],
    editorProps: { handleScrollToSelection: () => true },
  })
  return Object.assign(editor, { shared, errors })
}

/** Two editors with the same text, which must not report an error. */
export async function pair(content: RichNode[], first?: Setup, second = first): Promise<[BoundEditor, BoundEditor]> {
  const [one, other] = [makeDoc('a'), makeDoc('b')]
  if (content.length > 0) setContent(one, content)
  meet(one, other)
  const editors: [BoundEditor, BoundEditor] = [createEditor(one, first), createEditor(other, second)]
  onTestFinished(() => {
    for (const editor of editors) editor.destroy()
    expect(editors.flatMap(({ errors }) => errors)).toEqual([])
  })
  await settled()
  return editors
}

/** Twice, because editors answer with ids. */
export async function exchange(...editors: readonly BoundEditor[]): Promise<void> {
  for (let round = 0; round < 2; round += 1) {
    await settled()
    meet(...editors.map(({ shared }) => shared))
  }
  await settled()
}

export const withTop = (config: Parameters<typeof Node.create>[0], ...extensions: AnyExtension[]): Setup => ({
  kit: { document: false },
  extensions: [Node.create({ name: 'doc', topNode: true, content: 'block+', ...config }), ...extensions],
})

export const Footnote = Node.create({
  name: 'footnote',
  group: 'inline',
  inline: true,
  content: 'text*',
  renderHTML: () => ['cite', 0],
})
export const Callout = Node.create({
  name: 'callout',
  group: 'block',
  content: 'block*',
  renderHTML: () => ['aside', 0],
})

export const node = (type: string, ...content: (RichNode | string)[]): RichNode => ({
  type,
  content: content.map((child) => (typeof child === 'string' ? { type: 'text', text: child } : child)),
})
export const p = (...content: (RichNode | string)[]): RichNode => node('paragraph', ...content)
export const table = (...rows: string[][]): RichNode =>
  node('table', ...rows.map((row) => node('tableRow', ...row.map((cell) => node('tableCell', cell ? p(cell) : p())))))

/** The position behind a word. */
export function behind({ state }: Pick<Editor, 'state'>, word: string): number {
  let found: number | undefined
  state.doc.descendants(({ text }, at) => {
    if (text?.includes(word)) found ??= at + text.indexOf(word) + word.length
  })
  if (found === undefined) throw new Error(`no "${word}" in ${state.doc}`)
  return found
}

/** Types key by key: at the caret, at a position, or behind a word. */
export function type(editor: Editor, text: string, at?: string | number): void {
  if (at !== undefined) editor.commands.setTextSelection(typeof at === 'string' ? behind(editor, at) : at)
  for (const letter of text) editor.view.dispatch(editor.state.tr.insertText(letter))
}
