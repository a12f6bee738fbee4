// Integration test: takes several seconds.
/** Texts with merged and aligned cells that are read and written back as Markdown or HTML. */
import { actorId, Doc, HybridClock, type JsonValue, replicaId, type Struct, specOf } from '@joinery/core'
import { fromHtml } from '@joinery/prosemirror/html'
import { describe, expect, test } from 'vitest'
import type { Format } from '../../src/api/rich-text-formats.ts'
import { readRichText, writeRichText } from '../../src/content/rich-text/converters.ts'

function textOf(html: string) {
  const actor = { id: actorId(replicaId('app'), new Uint8Array(12)), clock: new HybridClock(() => 0) }
  const doc = new Doc({ actor, incarnation: 'one' })
  const stored = doc.field('body', specOf<Struct>('struct'))
  const write = (format: Format, value: JsonValue) =>
    doc.change(() => writeRichText(stored, stored, { [format]: value }))
  write('prosemirror', fromHtml(html, { names: 'tiptap' }) as JsonValue)
  return {
    json: () => readRichText(stored, 'prosemirror'),
    edit: (format: Format, change: (text: string) => string) =>
      write(format, change(`${readRichText(stored, format)}`)),
  }
}

const HEAD = '<table><tr><th>w1<th>w2<th>w3'
const TEXTS = {
  'merged rows': `${HEAD}<tr><td rowspan=2>w4<td>w5<td>w6<tr><td>w7<td>w8`,
  'merged columns': `${HEAD}<tr><td colspan=2>w4<td>w5`,
  'a merged head': '<table><tr><th colspan=2 rowspan=2>w1<th>w2<tr><td>w3<tr><td>w4<td>w5<td>w6',
  'empty cells beside merged ones': `${HEAD}<tr><td rowspan=2>w4<td>w5<td><tr><td><td>w6<tr><td colspan=2><td>`,
  'an empty cell after a merged one': `${HEAD}<tr><td>w4<td colspan=2>w5<tr><td><td>w6<td>w7`,
  'aligned cells': '<table><tr><th align=right>w1<th>w2<tr><td>w3<td align=center>w4',
  'overlapping marks': '<p><i>w1 <b>w2</b></i><b> w3</b> w4',
}

function expectExactEdits(html: string, format: Format): void {
  for (const [word] of html.matchAll(/w\d/g)) {
    const change = (text: string) => text.replace(word, `${word}x`)
    const { edit, json } = textOf(html)
    edit(format, change)
    expect(json(), word).toEqual(textOf(change(html)).json())
  }
}

describe.each(['markdown', 'html'] as const)('in %s', (format) => {
  test.each(Object.entries(TEXTS))('sending back %s changes nothing', (_, html) => {
    expect(textOf(html).edit(format, (text) => text)).toBeUndefined()
  })

  test.each(Object.entries(TEXTS))('editing a word in %s changes only that word', (_, html) =>
    expectExactEdits(html, format),
  )
})

test('Markdown aligns a column', () => {
  const { edit, json } = textOf('<table><tr><th>a<tr><td>b')
  edit('markdown', (text) => text.replace('---', '--:'))
  expect(JSON.stringify(json()).match(/"align":"right"/g)).toHaveLength(2)
})

test('HTML splits a merged cell', () => {
  const { edit, json } = textOf(TEXTS['merged columns'])
  edit('html', (text) => text.replace('<td colspan="2">w4', '<td>w4<td>new'))
  expect(json()).toEqual(textOf(`${HEAD}<tr><td>w4<td>new<td>w5`).json())
})

test('Markdown adds a row below merged cells', () => {
  const { edit, json } = textOf(TEXTS['merged rows'])
  edit('markdown', (text) => `${text}| a | b | c |`)
  expect(json()).toEqual(textOf(`${TEXTS['merged rows']}<tr><td>a<td>b<td>c`).json())
})

test('Markdown fills an empty cell beside a merged one', () => {
  const { edit, json } = textOf(`${HEAD}<tr><td rowspan=2>a<td>b<td>c<tr><td><td>d`)
  edit('markdown', (text) => text.replace('|  | d', '| new | d'))
  expect(json()).toEqual(textOf(`${HEAD}<tr><td rowspan=2>a<td>b<td>c<tr><td>new<td>d`).json())
})
