// Release test: loads jsdom and TipTap.
// @vitest-environment jsdom
import { TableKit } from '@tiptap/extension-table'
import { describe, expect, test } from 'vitest'
import { behind, exchange, node, p, pair, table } from './editors.ts'

const setup = { extensions: [TableKit] }
const cells = 'table(tableRow(tableCell(paragraph("x")), tableCell(paragraph("y"))))'
const plain = [p('one'), p('two')]

describe.each([
  ['put into a quote', plain, 'toggleBlockquote'],
  ['put into a list', plain, 'toggleBulletList'],
  ['lifted out of a quote', [node('blockquote', p('first'), ...plain)], 'toggleBlockquote'],
] as const)('text that is %s', (_, content, command) => {
  test.each([
    ['in a paragraph', -1],
    ['between paragraphs', 1],
  ])('keeps a concurrent table %s', async (_where, offset) => {
    const [ada, ben] = await pair([...content, p('end')], setup)
    ada.commands.insertContentAt(behind(ada, 'one') + offset, table(['x', 'y']) as never)
    ben
      .chain()
      .setTextSelection({ from: behind(ben, 'on'), to: behind(ben, 'tw') })
      [command]()
      .run()
    await exchange(ada, ben)
    expect(`${ada.state.doc}`).toContain(cells)
    expect([...ada.state.doc.textContent.replace('first', '')].sort()).toEqual([...'onexytwoend'].sort())
    expect(ben.getJSON()).toEqual(ada.getJSON())
  })
})
