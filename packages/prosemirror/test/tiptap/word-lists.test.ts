// @vitest-environment jsdom

import { expect, test } from 'vitest'
import { fromHtml } from '../../src/html.ts'
import { pastePlugin } from '../../src/index.ts'
import { toMarkdown } from '../../src/markdown.ts'
import { pair } from './editors.ts'

const item = (marker: string, list: number): string =>
  `<p style='mso-list:l${list} level1 lfo1'><span style='mso-list:Ignore'>${marker}</span>item</p>`

test.each(['3.', '(3)', '1.3', 'c)', 'III.', '三、'])(
  'a list of Word that begins with %s starts at 3',
  async (marker) => {
    const html = `<p>top</p>${item('o', 0)}${item(marker, 1)}`
    const [editor] = await pair([])
    editor.registerPlugin(pastePlugin(editor.schema))
    editor.view.pasteHTML(html, new Event('paste') as ClipboardEvent)
    for (const content of [fromHtml(html), editor.shared.root.body.toJSON()])
      expect(toMarkdown(content)).toBe('top\n\n- item\n\n3. item\n')
  },
)
