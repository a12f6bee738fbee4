import { expect, test } from 'vitest'
import { defineSchema, richText } from '../../src/index.ts'
import { suggest, suggestions } from '../../src/suggestions.ts'
import { pair } from '../undo/people.ts'

test('accepted formatting keeps what others have changed since', () => {
  const [{ doc }] = pair(defineSchema({ body: richText() }))
  const { body } = doc.root
  doc.change(() => body.insert(0, 'ab', { style: { color: 'red' } }))
  doc.change(() => {
    const suggesting = suggest(body, { by: 'ann', atMs: 0 })
    suggesting.setBlocks(0, 0, { type: 'paragraph', attrs: { align: 'right' } })
    suggesting.mark(0, 2, 'style', { font: 'serif' })
  })
  doc.change(() => {
    body.setBlocks(0, 0, { type: 'heading', attrs: { level: 2 } })
    body.mark(1, 2, 'style', { color: 'red', size: 9 })
  })
  const preview = suggestions(body).toJSON()
  doc.change(() => suggestions(body).accept())

  const styled = (text: string, attrs: object) => ({ type: 'text', text, marks: [{ type: 'style', attrs }] })
  const content = [styled('a', { font: 'serif' }), styled('b', { font: 'serif', size: 9 })]
  expect(body.toJSON().content).toEqual([{ type: 'heading', attrs: { level: 2, align: 'right' }, content }])
  expect(preview).toEqual(body.toJSON())
})
