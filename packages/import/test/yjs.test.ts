import { defineSchema, json, list, orMap, type RichNode, richText, text } from '@joinery/core'
import * as fc from 'fast-check'
import { Schema } from 'prosemirror-model'
import { describe, expect, test } from 'vitest'
import { prosemirrorJSONToYXmlFragment, yXmlFragmentToProsemirrorJSON } from 'y-prosemirror'
import * as Y from 'yjs'
import { fromYjs } from '../src/index.ts'
import { yjsSource } from '../src/internal.ts'
import { importer } from './importer.ts'

const editorSchema = new Schema({
  nodes: {
    doc: { content: 'block+' },
    paragraph: { group: 'block', content: 'inline*' },
    blockquote: { group: 'block', content: 'block+' },
    image: { group: 'block', attrs: { src: { default: 'a.png' } } },
    table: { group: 'block', content: 'tableRow+' },
    tableRow: { content: 'tableCell+' },
    tableCell: { content: 'block+' },
    formula: { group: 'inline', inline: true },
    text: { group: 'inline' },
  },
  marks: { bold: {}, note: { excludes: '', attrs: { id: {} } } },
})
const node = (type: string, ...content: RichNode[]): RichNode => ({ type, content })
const paragraph = (text: string) => node('paragraph', { type: 'text', text })
const edit = (fragment: Y.XmlFragment, ...blocks: RichNode[]) =>
  prosemirrorJSONToYXmlFragment(editorSchema, node('doc', ...blocks), fragment)
const update = (doc: Y.Doc) => Y.encodeStateAsUpdate(doc)
const refusal = (code: string) => expect.objectContaining({ code })

const schema = defineSchema({ body: richText(), notes: text(), data: json(), cards: list(json()) })
const start = () => ({ old: new Y.Doc(), ...importer(yjsSource(Y), schema) })

test('an import does not reuse the actor that release 0.4 gave to the same content in format 2', () => {
  const { old, live, run } = start()
  old.getText('notes').insert(0, 'Ahoy')
  run(update(old))
  expect(live.chain().map(({ actor }) => actor)).not.toEqual(['joinery-import~R7A0K17aDcIiYM9e'])
})

describe.each([
  ['V1', Y.encodeStateAsUpdate],
  ['V2', Y.encodeStateAsUpdateV2],
])('the encoding %s', (_, encode) => {
  const old = new Y.Doc()
  old.getText().insert(0, 'Ahoy 🌊')
  old.getMap('data').set('crew', Y.Array.from([1, { name: 'Ada' }, []]))
  const known = Y.encodeStateVector(old)
  old.getArray('tags').push(['sea'])

  test('gives each root the type of its content', () => {
    expect(fromYjs(Y, encode(old))).toMatchObject({
      value: { '': 'Ahoy 🌊', data: { crew: [1, { name: 'Ada' }, []] }, tags: ['sea'] },
      schemaCode: 'defineSchema({\n  [""]: text(),\n  data: json(),\n  tags: list(),\n})',
      losses: [],
    })
    expect(fromYjs(Y, encode(new Y.Doc())).value).toEqual({})
  })

  test('is refused when truncated, padded or incomplete', () => {
    const bytes = encode(old)
    // The first two bytes of a V2 update are an empty V1 update.
    const ends = [...bytes.keys()].filter((end) => end !== 2)
    for (const end of ends) expect(() => fromYjs(Y, bytes.subarray(0, end))).toThrow(/Yjs update/)
    expect(() => fromYjs(Y, Uint8Array.of(...bytes, ...bytes))).toThrow(refusal('IMPORT_UNREADABLE'))
    expect(() => fromYjs(Y, encode(old, known))).toThrow(refusal('IMPORT_INCOMPLETE'))
  })

  test('throws only ImportError for a changed byte', () => {
    const bytes = encode(old)
    const outcomeOf = (at: number, byte: number): string => {
      try {
        return typeof fromYjs(Y, bytes.with(at, byte))
      } catch (error) {
        return (error as Error).name
      }
    }
    const outcomes = [...bytes.keys()].flatMap((at) => [0, 1, 7, 0x7f, 0xff].map((byte) => outcomeOf(at, byte)))
    expect(new Set(outcomes)).toEqual(new Set(['object', 'ImportError']))
  })
})

test('lists each value that is omitted or converted', () => {
  const old = new Y.Doc()
  old.getText('quill').applyDelta([{ insert: 'a', attributes: { bold: true } }, { insert: { image: 'a.png' } }])
  old.getArray('odd').push([Number.NaN, Uint8Array.of(1), { big: 5n }, new Y.Doc({ guid: 'sub' })])
  old.getMap('users').set('a', 1)
  const { value, losses } = fromYjs(Y, old, { roots: { users: 'skip' } })
  expect(value).toEqual({ quill: 'a', odd: [null, 'AQ==', { big: '5' }, { guid: 'sub' }] })
  expect(losses.map(({ path }) => path.join('.')).join(' ')).toBe('odd.0 odd.1 odd.2.big odd.3 quill quill users')
  expect(() => fromYjs(Y, old, { roots: { odd: 'text' } })).toThrow(refusal('IMPORT_UNSUPPORTED'))
})

test('refuses the XML of Slate', () => {
  const old = new Y.Doc()
  old.get('content', Y.XmlText).insertEmbed(0, new Y.XmlText('Ahoy'))
  expect(() => fromYjs(Y, old)).toThrow(/not a ProseMirror document/)
})

test('keeps overlapping marks, and tells inline nodes from blocks', () => {
  const { old, live, run } = start()
  const marks = ['x', 'y'].map((id) => ({ type: 'note', attrs: { id } }))
  const marked = node('paragraph', { type: 'text', text: 'a', marks })
  edit(old.getXmlFragment('body'), marked, node('paragraph', node('formula')), node('blockquote', node('image')))
  run(update(old))
  expect(live.root.body.toJSON().content[0]).toEqual(marked)
  expect(live.root.body.blocks().map(({ type }) => type)).toEqual(['paragraph', 'paragraph', 'image'])
  expect(fromYjs(Y, old).schemaCode).toContain('richText({"marks":{"note":"overlaps"},"inline":["formula"]})')
})

test('opens rich text inside maps with the inferred schema', () => {
  const old = new Y.Doc()
  const page = old.getMap('pages').set('a', new Y.Map<unknown>([['title', 'Log']]))
  edit(page.set('body', new Y.XmlFragment()), paragraph('Calm'))
  const { live, run } = importer(yjsSource(Y), defineSchema({ pages: orMap(orMap(richText())) }))
  run(update(old))
  expect(fromYjs(Y, old).schemaCode).toContain('pages: orMap(orMap(richText()))')
  expect(live.toJSON()).toEqual({ pages: { a: { title: 'Log', body: node('doc', paragraph('Calm')) } } })
})

describe('a later import', () => {
  test('keeps newer text and values', () => {
    const { old, live, run } = start()
    const [notes, data] = [old.getText('notes'), old.getMap('data')]
    edit(old.getXmlFragment('body'), paragraph('Sail at noon'))
    notes.insert(0, 'one two three four')
    data.set('color', 'red')
    run(update(old))
    live.change((root) => {
      root.body.insert(8, 'high ')
      root.notes.delete(4, 4)
      root.data.set(['color'], 'green')
    })
    edit(old.getXmlFragment('body'), paragraph('Sail at noon today'))
    notes.applyDelta([{ insert: 'zero ' }, { retain: 18 }, { insert: ' five' }])
    data.set('color', 'blue')
    data.set('size', 2)
    expect([run(update(old)), run(update(old))]).toEqual([1, 0])
    expect(`${live.root.body}`).toBe('Sail at high noon today')
    expect(live.toJSON()).toMatchObject({ notes: 'zero one three four five', data: { color: 'green', size: 2 } })
  })

  test('never hides a newer value, whatever the types on both sides', () => {
    const forms = [(s: string) => s, (s: string) => [s], (s: string) => [[s]], (s: string) => ({ s })]
    const sources = [...forms, (s: string) => Y.Array.from([s]), (s: string) => new Y.Text(s)]
    const cases = sources.flatMap((first) => sources.flatMap((late) => forms.map((newer) => ({ first, late, newer }))))
    const hiding = cases.filter(({ first, late, newer }) => {
      const { old, live, run } = start()
      old.getMap('data').set('key', first('a'))
      run(update(old))
      live.change(({ data }) => data.set(['key'], newer('newer')))
      old.getMap('data').set('key', late('b'))
      run(update(old))
      return !JSON.stringify(live).includes('newer')
    })
    expect(hiding.map((each) => Object.values(each).join(' | '))).toEqual([])
  })

  test('recognises a record without an id, whatever has changed in it', () => {
    const { old, live, run } = start()
    const [cards, card] = [old.getArray('cards'), new Y.Map([['title', 'Rope']])]
    cards.push([card])
    run(update(old))
    live.change((root) => root.cards.get(0)?.set(['done'], true))
    card.set('title', 'Chain')
    cards.unshift([new Y.Map([['title', 'Rope']])])
    run(update(old))
    expect(live.toJSON().cards).toEqual([{ title: 'Rope' }, { title: 'Chain', done: true }])
  })

  test('merges increments and older copies, and refuses an unrelated document', () => {
    const { old, live, run } = start()
    old.getText('notes').insert(0, 'a')
    const [first, known] = [update(old), Y.encodeStateVector(old)]
    old.getText('notes').insert(1, 'b')
    expect([run(first), run(Y.encodeStateAsUpdate(old, known)), run(first)]).toEqual([1, 1, 0])
    const other = new Y.Doc()
    other.getText('notes').insert(0, 'ab')
    expect(() => run(update(other))).toThrow(refusal('IMPORT_UNRELATED'))
    expect(live.toJSON()).toEqual({ notes: 'ab' })
  })

  const word = fc.constantFrom('sail ', 'at ', 'noon', '🌊', '\n')
  const marks = fc.subarray([{ type: 'bold' }, ...['x', 'y'].map((id) => ({ type: 'note', attrs: { id } }))])
  const inline = fc.oneof(fc.record({ type: fc.constant('text'), text: word, marks }), fc.constant(node('formula')))
  const of = (type: string, child: fc.Arbitrary<RichNode>, minLength = 1) =>
    fc.array(child, { minLength, maxLength: 3 }).map((children) => node(type, ...children))
  const leaf = fc.oneof(of('paragraph', inline, 0), fc.constant(node('image')))
  const block = fc.oneof(leaf, of('blockquote', leaf), of('table', of('tableRow', of('tableCell', leaf))))
  const data = fc.array(fc.jsonValue({ maxDepth: 2, stringUnit: fc.constantFrom('a', 'b') }), { maxLength: 4 })

  test('follows any sequence of versions', async () => {
    const versions = fc.array(fc.tuple(of('doc', block), fc.string({ unit: word }), data), { maxLength: 4 })
    const follows = fc.property(versions, (all) => {
      const { old, live, run } = start()
      for (const [body, notes, items] of all) {
        edit(old.getXmlFragment('body'), ...(body.content ?? []))
        old.getText('notes').delete(0, old.getText('notes').length)
        old.getText('notes').insert(0, notes)
        old.getMap('data').set('items', items)
        run(update(old))
        const [found, expected] = [live.root.body.toJSON(), yXmlFragmentToProsemirrorJSON(old.getXmlFragment('body'))]
        expect(`${editorSchema.nodeFromJSON(found)}`).toBe(`${editorSchema.nodeFromJSON(expected)}`)
        expect([`${live.root.notes}`, live.root.data.get(['items'])]).toEqual(
          JSON.parse(JSON.stringify([notes, items])),
        )
      }
    })
    await fc.assert(follows, { numRuns: process.env.JOINERY_SOAK ? 1000 : 40, seed: 1 })
  })
})
