// Integration test: runs editors in jsdom.
// @vitest-environment jsdom

/** A new content that differs in several places, while another person replaces a word between them. */
import { describe, expect, test } from 'vitest'
import { type BoundEditor, behind, exchange, p, pair } from './editors.ts'

const blocks = (text: string) => text.split('\n').map((line) => p(line))
const long = Array.from({ length: 520 }, (_, i) => `line ${i}`).join('\n')

describe.each<[string, (editor: BoundEditor, text: string) => unknown]>([
  ['set()', ({ shared }, text) => shared.change(({ body }) => body.set({ content: blocks(text) }))],
  ['setContent', ({ commands }, text) => commands.setContent({ type: 'doc', content: blocks(text) } as never)],
])('%s', (_, write) => {
  test.each([
    ['a new block', 'Price: 100\nend', 'Total: 100\nNew\nend', '100'],
    ['a new block after a short one', 'Chapter two\nend', 'Part two\nA new paragraph.\nend', 'two'],
    ['a deleted block', 'Buy two apples\nmore\nend', 'Sell two apples\nend', 'two'],
    ['both ends of a block', 'We sail at noon today', 'They sail at noon tomorrow', 'noon'],
    ['neighbouring blocks', 'We sail at noon\nBring a coat', 'They sail at noon\nBring a hat', 'at'],
    ['Chinese', '我们明天开会，请带上电脑。\nend', '我们后天开会，请带上电脑。\nNew\nend', '电脑'],
    ['both ends of a long text', `a\n${long}\nb`, `x\n${long}\ny`, '300'],
  ])('%s', async (_name, old, next, word) => {
    const [a, b] = await pair(blocks(old))
    write(a, next)
    b.view.dispatch(b.state.tr.insertText('275', behind(b, word) - word.length, behind(b, word)))
    await exchange(a, b)
    expect(`${a.shared.root.body}`).toBe(next.replace(word, '275'))
  })
})
