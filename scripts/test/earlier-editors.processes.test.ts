// Release test: bundles the editor binding of a release.
import { setImmediate } from 'node:timers/promises'
import type { RichNode } from '@joinery/core'
import { expect, test } from 'vitest'
import { bundleRelease } from './bundle.ts'
import { type CommandName, openEditor } from './editor-client.ts'

const code = await bundleRelease('6d19412f', `export * from './scripts/test/editor-client.ts'`)
const released: { openEditor: typeof openEditor } = await import(
  `data:text/javascript;base64,${Buffer.from(`${code}//# sourceURL=released.js`).toString('base64')}`
)

type Editor = ReturnType<typeof openEditor>

async function exchange(...editors: Editor[]): Promise<void> {
  await setImmediate()
  for (const { doc } of editors) for (const other of editors) if (other.doc !== doc) doc.apply(other.doc.snapshot())
  await setImmediate()
}

async function open(content: RichNode[]): Promise<[today: Editor, earlier: Editor]> {
  const [today, earlier] = [openEditor('today'), released.openEditor('earlier')]
  await setImmediate()
  today.paste(content)
  today.view.dispatch(today.view.state.tr.setDocAttribute('lang', 'de'))
  await exchange(today, earlier)
  return [today, earlier]
}

const node = (type: string, ...content: RichNode[]): RichNode => ({ type, content })
const p = (text: string): RichNode => node('paragraph', ...(text ? [{ type: 'text', text }] : []))
const shown = ({ view }: Editor): string => `${view.state.doc}`

const marks = [{ type: 'em' }]
const content = [
  p('one'),
  { type: 'horizontal_rule', marks },
  p('two'),
  node('callout'),
  p('three'),
  { ...p('marked'), marks },
  { ...node('blockquote', p('quoted')), marks },
]

test.each(['one', 'two', 'three', 'marked', 'quoted'])(
  'a released editor keeps $marks, /TYPE and :name when its user writes behind "%s"',
  async (word) => {
    const [today, earlier] = await open(content)
    const [alone] = await open(content)
    const { formats, containers } = earlier.doc.root.body.parts
    for (const name of ['$marks', '/callout', ':lang']) expect(JSON.stringify([formats, containers])).toContain(name)
    // A block that a released editor adds has no marks.
    const commands: CommandName[] = word === 'marked' ? ['type'] : ['type', 'enter']
    for (const command of commands) {
      for (const editor of [earlier, alone]) editor.run(command, word)
      await exchange(today, earlier)
      expect(shown(today)).toBe(shown(alone))
      expect(today.view.state.doc.attrs.lang).toBe('de')
    }
  },
)

const rows = [
  ['a', 'b', 'c'],
  ['', '', 'f'],
  ['g', '', 'i'],
]
const table = [
  p('top'),
  node('table', ...rows.map((row) => node('table_row', ...row.map((text) => node('table_cell', p(text)))))),
]
const edits: CommandName[] = ['type', 'addRow', 'addColumn', 'deleteRow', 'deleteColumn', 'moveRow', 'moveColumn']
const pairs = edits.flatMap((one) => edits.map((other) => [one, other] as const))

test.each(pairs)('%s, then %s in a released editor', async (one, other) => {
  const [today, earlier] = await open(table)
  today.run(one, 'b')
  await exchange(today, earlier)
  expect(shown(earlier)).toBe(shown(today))
  earlier.run(other, 'g')
  const meant = shown(earlier)
  await exchange(today, earlier)
  expect([shown(today), shown(earlier)]).toEqual([meant, meant])
})

test.each(pairs)('%s beside %s in a released editor: both agree after the next edit', async (one, other) => {
  const [today, earlier] = await open(table)
  today.run(one, 'b')
  earlier.run(other, 'g')
  const kept = [...today.view.state.doc.textContent].filter((letter) =>
    earlier.view.state.doc.textContent.includes(letter),
  )
  await exchange(today, earlier)
  today.run('type', 'top')
  await exchange(today, earlier)
  expect(shown(earlier)).toBe(shown(today))
  for (const letter of kept) expect(today.view.state.doc.textContent).toContain(letter)
})
