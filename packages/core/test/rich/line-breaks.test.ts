/** A line break starts a block in the same list item or table cell, unless it follows the whole list or table. */
import { describe, expect, test } from 'vitest'
import { Doc, defineSchema, defineSeed, type RichNode, type RichText, richText } from '../../src/index.ts'
import { suggest, suggestions } from '../../src/suggestions.ts'
import { testActor } from '../fuzz/actors.ts'

const schema = defineSchema({ body: richText() })
const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name) })
const author = { by: 'Ann', atMs: 0 }

const node = (type: string, content: RichNode[]): RichNode => ({ type, content })
const paragraph = (text: string): RichNode =>
  text ? node('paragraph', [{ type: 'text', text }]) : { type: 'paragraph' }
const each = (type: string, texts: string[]) => texts.map((text) => node(type, text.split('\n').map(paragraph)))
const list = (...texts: string[]) => node('doc', [node('bulletList', each('listItem', texts))])
const table = (...texts: string[]) => node('doc', [node('table', [node('tableRow', each('tableCell', texts))])])

function written(content: RichNode) {
  const doc = open('ann')
  doc.change(({ body }) => body.set(content))
  return doc
}

const ways: Record<string, (body: RichText, at: number, text: string) => void> = {
  insert: (body, at, text) => body.insert(at, text),
  replaceIds: (body, at, text) => body.replaceIds(body.idsAt(at - 1, at)[0], [], text),
  'an accepted suggestion': (body, at, text) => {
    suggest(body, author).insert(at, text)
    suggestions(body).accept()
  },
}

describe.each(Object.entries({ list, table }))('in a %s', (_, build) => {
  describe.each(Object.entries(ways))('%s', (_, insert) => {
    test.each(['\n', 'x\ny\n\nz'])('keeps %j in its container at every position', (text) => {
      const before = '|ab||c'
      for (let at = 0; at < before.length; at += 1) {
        const doc = written(build(...before.split('|')))
        doc.change(({ body }) => insert(body, at, text))
        const after = before.slice(0, at) + text + before.slice(at)
        expect(doc.root.body.toJSON(), `at ${at}`).toEqual(build(...after.split('|')))
      }
    })

    test('splits text that was appended later', () => {
      const doc = written(build('a', 'b'))
      doc.change(({ body }) => body.insert(1, 'xy'))
      doc.change(({ body }) => insert(body, 2, '\n'))
      expect(doc.root.body.toJSON()).toEqual(build('ax\ny', 'b'))
    })

    test('extends a moved block', () => {
      const doc = written(build('alpha', 'omega'))
      doc.change(({ body }) => body.set(build('omega', 'alpha')))
      doc.change(({ body }) => insert(body, 5, '\nx'))
      expect(doc.root.body.toJSON()).toEqual(build('omega\nx', 'alpha'))
    })

    test('merges with a concurrent line break', () => {
      const [ann, ben] = [written(build('a', 'b')), open('ben')]
      ben.apply(ann.snapshot())
      for (const doc of [ann, ben]) doc.change(({ body }) => insert(body, 1, '\nx'))
      ann.apply(ben.snapshot())
      expect(ann.root.body.toJSON()).toEqual(build('a\nx\nx', 'b'))
    })
  })

  test('a break at the very end appends a paragraph', () => {
    const doc = written(build('a'))
    doc.change(({ body }) => body.insert(1, '\nx'))
    expect(doc.root.body.toJSON().content[1]).toEqual(paragraph('x'))
  })

  test('an open or rejected suggestion leaves the value unchanged', () => {
    const doc = written(build('a', 'b'))
    doc.change(({ body }) => suggest(body, author).insert(1, '\nx'))
    const [first, added] = doc.root.body.blocks()
    expect(added?.inside).toEqual(first?.inside)
    expect(doc.root.body.toJSON()).toEqual(build('a', 'b'))
    doc.change(({ body }) => suggestions(body).reject())
    expect(doc.root.body.toJSON()).toEqual(build('a', 'b'))
  })
})

test('a seed writes no additional format, because its bytes must be the same in all releases', () => {
  expect.hasAssertions()
  defineSeed(schema, ({ body }) => {
    body.set(list('a', 'b'))
    body.insert(1, '\nx')
    expect(body.blocks()[1]?.inside).toEqual([])
  })
})
