// Release test: many random histories.
/**
 * Tables, lists and sections that are rewritten while somebody types. Typing in a block that the request keeps stays in
 * that block; typing in one that it deletes changes no other.
 */
import { type Block, Doc, type RichText } from '@joinery/core'
import { fromMarkdown, toMarkdown } from '@joinery/prosemirror/markdown'
import { describe, expect, test } from 'vitest'
import { FORMATS } from '../../src/api/rich-text-formats.ts'
import { actor, merged, normal, random, SEEDS, STORIES, type Story, schema, table } from './rich-text-stories.ts'

const typing = (behind: string, text: string) => (body: RichText) =>
  body.insert(`${body}`.indexOf(behind) + behind.length, text)

describe.each(STORIES)('%j', (story) => {
  const result = (before: string, after: string, type: (body: RichText) => void) =>
    toMarkdown(merged(before, after, type, story).toJSON())

  test.each([
    [
      'the row before is deleted',
      table('|State|Name|', '|open|Zed|', '|open|Amy|', '|open|Bob|'),
      table('|State|Name|', '|open|Zed|', '|open^|Bob|'),
      'Amy\nopen',
    ],
    [
      'a row is inserted',
      table('|Paid|Name|', '||Zed|', '||Bob|'),
      table('|Paid|Name|', '||Zed|', '||Amy|', '|^|Bob|'),
      'Zed\n',
    ],
    [
      'rows are sorted and numbered again',
      table('|No|Name|Paid|', '|1|Zed||', '|2|Amy||'),
      table('|No|Name|Paid|', '|1|Amy||', '|2|Zed|^|'),
      'Zed\n',
    ],
    [
      'a name is corrected beside a deleted row',
      table('|Paid|Name|', '||Amy|', '||Bob|'),
      table('|Paid|Name|', '|^|Bobby|'),
      'Amy\n',
    ],
    ['sections are swapped', '## Ann\nTODO\n## Bob\nTODO', '## Bob\nTODO^\n## Ann\nTODO', 'Bob\nTODO'],
    ['a heading is put above', '## Ann\nTODO\n## Bob\nTODO', '# All\n## Bob\nTODO^', 'Bob\nTODO'],
    ['a section is divided', '## Ann\nTODO\n\nTODO', '## Ann\nTODO\n## Bob\nTODO^', 'TODO\nTODO'],
  ])('typing stays in its block when %s', (_, before, after, behind) => {
    expect(result(before, after.replace('^', ''), typing(behind, 'X'))).toBe(normal(after.replace('^', 'X')))
  })

  test('typing in a deleted column shifts no cell', () => {
    const after = table('|Item|Price|', '|pen|3|', '|ink|6|')
    expect(result(table('|Item|Old|Price|', '|pen|2|3|', '|ink|5|6|'), after, typing('2', 'X'))).toBe(
      normal(`${after}\n\nX`),
    )
  })

  test.each(['ann', 'zoe'])('typing of %s at the end of a row does not get into a new row behind it', (user) => {
    const after = table('|Name|Paid|', '|Zed||', '|Amy||')
    const body = merged(table('|Name|Paid|', '|Zed||'), after, typing('Zed\n', 'X'), { ...story, user })
    expect(toMarkdown(body.toJSON())).toBe(normal(after.replace('Zed|', 'Zed|X')))
  })

  test('typing in a deleted row gets into no other', () => {
    const after = table('|Name|Paid|', '|Zed||', '|Cat||', '|Bob||')
    expect(result(after.replace('Cat', 'Amy'), after, typing('Amy\n', 'X'))).toBe(normal(`${after}\n\nX`))
  })
})

test.each(STORIES)('a paragraph that is added to a cell moves with its row: %j', (story) => {
  const split = (body: RichText) => {
    const [cell] = body.slice(2, 3)
    body.replace(2, 3, [cell!, { ...cell!, runs: [{ text: 'X', marks: {} }] }])
  }
  const rows = ['|Amy|1|', '|Bob|1|']
  const after = table('|A|B|', ...rows, '|Zed|1|')
  const body = merged(table('|A|B|', '|Zed|1|', ...rows), after, split, story)
  expect(toMarkdown(body.toJSON())).toBe(normal(after.replace('Zed', 'Zed X')))
})

/** A new cell of the same kind as that of a block. */
const cellLike = ({ inside }: Block, text: string, row = inside[1]!): Block => ({
  type: 'paragraph',
  inside: [inside[0]!, row, { ...inside[2]!, ref: {} }],
  runs: text === '' ? [] : [{ text, marks: {} }],
})
const addColumn = (x: number, texts: string) => (body: RichText) => {
  for (const [y, text] of [...texts.split(',').entries()].reverse()) {
    body.replace(2 * y + x, 2 * y + x, [cellLike(body.slice(2 * y, 2 * y + 1)[0]!, text)])
  }
}
const addRow = (y: number, texts: string) => (body: RichText) => {
  const model = body.slice(2, 3)[0]!
  const row = { ...model.inside[1]!, ref: {} }
  body.replace(
    2 * y,
    2 * y,
    texts.split(',').map((text) => cellLike(model, text, row)),
  )
}
const deleteRow = (y: number) => (body: RichText) => body.replace(2 * y, 2 * y + 2, [])

describe.each(STORIES)('rows and columns of others merge with a table: %j', (story) => {
  const grid = (rows: string) => table(...rows.split(' ').map((row) => `|${row.replaceAll(',', '|')}|`))
  const before = 'N,Q ant,1 bee,2 cat,3'
  const result = (from: string, to: string, edit: (body: RichText) => void) =>
    toMarkdown(merged(from, to, edit, story).toJSON())

  test.each([
    ['N,Q cat,3 bee,2 ant,1', 'N,C,Q cat,z,3 bee,y,2 ant,x,1', addColumn(1, 'C,x,y,z')],
    ['N,Q cat,3 bee,2 ant,1', 'N,Q,C cat,3,z bee,2, ant,1,x', addColumn(2, 'C,x,,z')],
    ['N,Q bee,2 cat,3 ant,1', 'C,N,Q y,bee,2 z,cat,3 x,ant,1', addColumn(0, 'C,x,y,z')],
    ['Q,N 1,ant 2,bee 3,cat', 'Q,N,C 1,ant,x 2,bee,y 3,cat,z', addColumn(1, 'C,x,y,z')],
    ['N,Q ant,1 dog,4 bee,2 cat,3', 'N,C,Q ant,x,1 dog,,4 bee,y,2 cat,z,3', addColumn(1, 'C,x,y,z')],
    ['N,Q ant,1 cat,3', 'N,C,Q ant,x,1 cat,z,3', addColumn(1, 'C,x,,z')],
    ['Q,N 1,ant 2,bee 3,cat', 'Q,N 1,ant 2,bee , 3,cat', addRow(3, ',')],
    ['Q,N 1,ant 2,bee 3,cat', 'Q,N 1,ant 2,bee 3,cat 4,dog', addRow(4, 'dog,4')],
    ['N,Q cat,3 bee,2 ant,1', 'N,Q cat,3 bee,2 ant,1 dog,4', addRow(2, 'dog,4')],
    ['N,C,Q ant,x,1 bee,y,2 cat,z,3', 'N,C,Q ant,x,1 dog,,4 bee,y,2 cat,z,3', addRow(2, 'dog,4')],
    ['Q,N 3,cat 2,bee 1,ant', 'Q,N 3,cat 1,ant', deleteRow(2)],
  ])('%s becomes %s', (sent, wanted, edit) => {
    expect(result(grid(before), grid(sent), edit)).toBe(normal(grid(wanted)))
  })

  test.each([
    ['N ant bee cat', 'N ant dog bee cat', '4', addRow(2, 'dog,4')],
    ['N,Q ant,1 cat,3', 'N,C,Q ant,x,1 cat,z,3', 'y', addColumn(1, 'C,x,y,z')],
    ['N,Q ant,1 bee,new cat,3', 'N,Q ant,1 cat,3', 'new', deleteRow(2)],
  ])('%s becomes %s, followed by %s', (sent, wanted, left, edit) => {
    expect(result(grid(before), grid(sent), edit)).toBe(normal(`${grid(wanted)}\n\n${left}`))
  })

  test('a new row moves with its table', () => {
    const rest = Array.from({ length: 12 }, (_, i) => `line ${i}`).join('\n\n')
    expect(result(`${grid(before)}\n\n${rest}`, `${rest}\n\n${grid(before)}`, addRow(2, 'dog,4'))).toBe(
      normal(`${rest}\n\n${grid('N,Q ant,1 dog,4 bee,2 cat,3')}`),
    )
  })
})

describe.each(FORMATS)('a paragraph that others have split follows a request in %s', (format) => {
  const split = (index: number, first: string, second: string) => (body: RichText) => {
    const block = body.slice(index, index + 1)[0]!
    const parts = [first, second].map((text) => ({ ...block, runs: [{ text, marks: {} }] }))
    body.replace(index, index + 1, parts)
  }

  test.each([
    ['one a|two b', '# one a|two b', '# one|# X a|two b', split(0, 'one', 'X a')],
    ['one a|two b', '# one a|two b', '# one a|X|two b', split(0, 'one a', 'X')],
    ['one a|two b', '> one a\n>\n> two b', '> one a\n>\n> X\n>\n> two b', split(0, 'one a', 'X')],
    ['one a|two b', 'one a|> two b', 'one a|> two\n>\n> X b', split(1, 'two', 'X b')],
    ['one a|two b', '- one a\n- two b', '- one a|  X\n- two b', split(0, 'one a', 'X')],
    ['> one a\n>\n> two b', 'one a|two b', 'one a|X|two b', split(0, 'one a', 'X')],
  ])('from %j to %j, which gives %j', (before, after, wanted, edit) => {
    const text = (blocks: string) => blocks.replaceAll('|', '\n\n')
    const body = merged(text(before), text(after), edit, { format, isOffline: false })
    expect(toMarkdown(body.toJSON())).toBe(normal(text(wanted)))
  })
})

test.each(['ant', 'ape', 'asp', 'bee', 'cod', 'cow'])('an item that is added behind %s moves with it', (name) => {
  const items = { A: ['ant', 'ape', 'asp'], B: ['bee'], C: ['cod', 'cow'] }
  const list = (order: string) =>
    [...order].map((key) => [`- ${key}`, ...items[key as 'A'].map((item) => `  - ${item}`)].join('\n')).join('\n')
  const add = (body: RichText) => {
    const index = body.blocks().findIndex(({ runs }) => runs[0]?.text === name)
    const { inside } = body.slice(index, index + 1)[0]!
    const item = { type: 'paragraph', inside: inside.with(-1, { ...inside.at(-1)!, ref: {} }) }
    body.replace(index + 1, index + 1, [{ ...item, runs: [{ text: 'X', marks: {} }] }])
  }
  for (const order of ['ACB', 'BAC', 'BCA', 'CAB', 'CBA']) {
    for (const isOffline of [false, true]) {
      const body = merged(list('ABC'), list(order), add, { format: 'markdown', isOffline })
      expect(toMarkdown(body.toJSON()), order).toBe(normal(list(order).replace(name, `${name}\n  - X`)))
    }
  }
})

test('typing that the server has stays in its row when more rows are sorted than it moves', () => {
  const rows = Array.from({ length: 520 }, (_, i) => `|n${i}n||`)
  const after = table('|Name|Paid|', ...rows.toReversed())
  const story: Story = { format: 'markdown', isOffline: false }
  const body = merged(table('|Name|Paid|', ...rows), after, typing('n7n\n', 'X'), story)
  expect(toMarkdown(body.toJSON())).toBe(normal(after.replace('n7n|', 'n7n|X')))
})

/** A block of the model. It is the same object before and after the request. */
interface Cell {
  text: string
}
interface Item {
  readonly name: Cell
  readonly notes: Cell[]
  readonly items: Item[]
}
interface Section extends Item {
  /** The first row is the head, and one column has the names of the rows. */
  readonly rows: Cell[][]
}

function model(seed: number) {
  const { below, pick } = random(seed)
  const some = <T>(least: number, most: number, make: () => T) =>
    Array.from({ length: least + below(most - least + 1) }, make)
  const names = new Set<Cell>()
  const name = () => {
    const cell = { text: `${(1300 + 37 * names.size).toString(26).replace(/\d/g, (d) => 'qrstuvwxyz'[+d]!)}n` }
    names.add(cell)
    return cell
  }
  const value = () => ({ text: pick(['', '', 'open']) })
  const notes = () => some(0, 1, () => ({ text: 'TODO' }))
  const item = (depth: number): Item => ({ name: name(), notes: notes(), items: some(0, depth, () => item(depth - 1)) })
  const section = (): Section => {
    const head = some(2, 4, name)
    const key = below(head.length)
    const rows = [head, ...some(2, 4, () => head.map((_, x) => (x === key ? name() : value())))]
    return { name: name(), notes: notes(), items: some(0, 3, () => item(2)), rows: below(3) > 0 ? rows : [] }
  }
  const sections = some(2, 3, section)

  /** One kind of edit for each list, since a deletion and an insertion in one place are a replacement. */
  const rearrange = <T>(list: T[], make: () => T, first = 0) => {
    const place = (extra: number) => first + below(list.length - first + extra)
    const kind = below(5)
    if (kind === 0) list.splice(place(1), 0, make())
    else if (list.length < first + 2) return
    else if (kind === 1) list.splice(place(0), 1)
    else if (kind === 2) for (const moved of list.splice(place(0), 1)) list.splice(place(1), 0, moved)
  }
  const editItems = (items: Item[]) => {
    for (const each of items) editItems(each.items)
    if (below(2) === 0) rearrange(items, () => item(1))
  }
  const editTable = (rows: Cell[][], typed?: Cell) => {
    const keyOf = () => rows[1]!.findIndex((cell) => names.has(cell))
    const columns = [...rows[0]!.keys()]
    rearrange(columns, () => -1)
    if (columns.includes(keyOf())) {
      for (const [y, row] of rows.entries()) rows[y] = columns.map((x) => row[x] ?? (y === 0 ? name() : value()))
    }
    const key = keyOf()
    rearrange(rows, () => rows[0]!.map((_, x) => (x === key ? name() : value())), 1)
    const cell = pick(pick(rows))
    if (!names.has(cell) && cell !== typed) cell.text = 'done'
  }
  const edit = (typed?: Cell) => {
    for (const { rows, items } of sections) {
      editItems(items)
      if (rows.length > 0) editTable(rows, typed)
    }
    rearrange(sections, section)
  }

  const cellsIn = ({ name, notes, items }: Item): Cell[] => [name, ...notes, ...items.flatMap(cellsIn)]
  const cells = () => sections.flatMap((each) => [...cellsIn(each), ...each.rows.flat()])
  const list = (items: readonly Item[], indent: string): string[] =>
    items.flatMap(({ name, notes, items }) => [
      `${indent}- ${name.text}`,
      ...notes.map(({ text }) => `${indent}  ${text}`),
      ...list(items, `${indent}  `),
    ])
  const markdown = () =>
    sections
      .flatMap(({ name, notes, items, rows }) => [
        `## ${name.text}`,
        ...notes.map(({ text }) => text),
        ...list(items, ''),
        rows.length > 0 ? table(...rows.map((row) => `|${row.map(({ text }) => `${text} `).join('|')}|`)) : '',
      ])
      .join('\n\n')
  return { pick, cells, markdown, edit }
}

/** The text of each block, with its row and column or the depth of its list. */
function places(body: RichText, without?: string): string[] {
  const blocks = body.blocks().filter(({ runs }) => runs[0]?.text !== without || without === undefined)
  const numbers = new Map<unknown, number>()
  return blocks.map(({ inside, runs }) => {
    for (const { ref } of inside) if (!numbers.has(ref)) numbers.set(ref, numbers.size)
    return `${inside.map(({ ref }) => numbers.get(ref))}: ${runs.map(({ text }) => text).join('')}`
  })
}

test.each(STORIES)('random edits of tables, lists and sections misplace no typing: %j', (story) => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { pick, cells, markdown, edit } = model(seed)
    const first = markdown()
    edit()
    const typed = pick(cells())
    const [before, index, offset] = [markdown(), cells().indexOf(typed), (pick([0, 1, 2]) * typed.text.length) >> 1]
    edit(typed)
    const after = markdown()
    // The typing of Zoe comes second where the request inserts at the same place; other tests have that case.
    const user = offset < typed.text.length && seed % 2 === 0 ? 'zoe' : 'ann'
    const type = (text: RichText) => text.insert(text.blocks()[index]!.from + offset, 'X')
    const body = merged(before, after, type, { ...story, user, first })
    const isKept = cells().includes(typed)
    typed.text = `${typed.text.slice(0, offset)}X${typed.text.slice(offset)}`
    const wanted = new Doc({ schema, actor: actor('wanted'), incarnation: 'one' })
    wanted.change((root) => root.body.set(fromMarkdown(markdown())))
    const message = `seed ${seed}\n${before}\n\nbecame\n\n${markdown()}`
    expect(places(body, isKept ? undefined : 'X'), message).toEqual(places(wanted.root.body))
    expect(`${body}`.split('X'), message).toHaveLength(2)
  }
})

test.each(STORIES)('random edits of tables, lists and sections leave no new paragraph behind: %j', (story) => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { pick, cells, markdown, edit } = model(seed)
    const first = markdown()
    edit()
    const typed = pick(cells())
    const [before, index] = [markdown(), cells().indexOf(typed)]
    edit(typed)
    const addBehind = (at: number) => (text: RichText) => {
      const { inside } = text.blocks()[at]!
      text.replace(at + 1, at + 1, [{ type: 'paragraph', inside, runs: [{ text: 'X', marks: {} }] }])
    }
    const body = merged(before, markdown(), addBehind(index), { ...story, user: pick(['ann', 'zoe']), first })
    const isKept = cells().includes(typed)
    const wanted = new Doc({ schema, actor: actor('wanted'), incarnation: 'one' })
    wanted.change((root) => root.body.set(fromMarkdown(markdown())))
    if (isKept) wanted.change((root) => addBehind(cells().indexOf(typed))(root.body))
    const message = `seed ${seed}\n${before}\n\nbecame\n\n${markdown()}`
    expect(places(body, isKept ? undefined : 'X'), message).toEqual(places(wanted.root.body))
    expect(`${body}`.split('X'), message).toHaveLength(2)
  }
})
