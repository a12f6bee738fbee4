import { historyRuns, seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { outdatedBatches } from '../../src/conversion/batches.ts'
import { suggest } from '../../src/suggestions.ts'
import { cards, choosy, computed, convert, first, migrate, moved, open, releases, score } from './releases.ts'

function begin() {
  const doc = open('ann', first)
  return [
    doc.change(({ rows, notes, price }) => {
      for (const name of ['Acme', 'Globex', 'Initech']) rows.create({ name, done: false, tag: 'lead' })
      notes.insert(0, 'call them on Monday')
      price.set(3)
    }),
  ]
}

function editAtRandom({ rows, notes, price, votes }, pick: (count: number) => number, unique: string): void {
  const row = rows.length > 0 ? rows.at(pick(rows.length)) : undefined
  const edits = [
    () => rows.create({ name: unique, done: pick(2) === 0, tag: 'lead' }, pick(rows.length + 1)),
    () => row?.done.set(!row.done.value),
    () => row?.name.set(unique),
    () => row?.tag.set(['lead', 'client', 'lost'][pick(3)]),
    () => row && rows.deleteById(row.id),
    () => row && rows.move(pick(rows.length), pick(rows.length)),
    () => notes.insert(pick(notes.length + 1), pick(4) ? ` ${unique}` : '\n'),
    () => notes.length > 2 && notes.delete(pick(notes.length - 1), 2),
    () => price.set(pick(50)),
    () => votes.increment(1),
  ]
  edits[pick(edits.length)]()
}

/** Replaces the ids that the two documents have made by what they refer to. */
function contentOf(doc): unknown {
  const text = JSON.stringify(doc.toJSON(), (key, value) => {
    if (key === 'tagId') return doc.root.tags.byId(value).label.value
    const isEmpty =
      value === null ||
      value === false ||
      value === '' ||
      (typeof value === 'object' && Object.keys(value).length === 0)
    return key === 'id' || (key !== '' && isEmpty) ? undefined : value
  })
  return JSON.parse(text)
}

describe.each(Object.entries(releases))('%s', (_, schema) => {
  test.each(['before', 'after'])('late edits made %s the migration arrives end as timely ones would', (when) => {
    for (let seed = 1; seed <= historyRuns / 4; seed += 1) {
      const random = seededRandom(seed)
      const base = begin()
      const stored = [...base, ...migrate(schema, base)]
      const old = open('ben', first, when === 'before' ? base : stored)
      const edits = Array.from({ length: 1 + random.below(6) }, (_, i) =>
        old.change((root) => editAtRandom(root, (count) => random.below(count), `word${i}`)),
      ).filter(Boolean)
      const { doc, unconverted } = convert(schema, stored, edits)

      const timely = open('ben', first, base)
      const again = seededRandom(seed)
      for (let [i, count] = [0, 1 + again.below(6)]; i < count; i += 1)
        timely.change((root) => editAtRandom(root, (count) => again.below(count), `word${i}`))
      const parts = [timely.snapshot()]
      expect(unconverted, `seed ${seed}`).toEqual([])
      expect(contentOf(doc), `seed ${seed}`).toEqual(
        contentOf(open('cat', schema, [...parts, ...migrate(schema, parts)])),
      )
    }
  })
})

/** Ben edits offline in the first release, and Cat then edits the migrated document. */
function meet(schema, bens, cats = () => {}) {
  const base = begin()
  const old = open('ben', first, base)
  const edits = [bens].flat().map((edit) => old.change(edit))
  const stored = [...base, ...migrate(schema, base)]
  const history = [...stored, open('cat', schema, stored).change(cats)].filter(Boolean)
  return { ...convert(schema, history, edits), history, edits }
}

test('a later write in the new form wins, and other records are converted', () => {
  const { doc } = meet(
    releases.status,
    ({ rows }) => [0, 1].map((i) => rows.at(i).done.set(true)),
    ({ rows }) => rows.at(0).status.set('lost'),
  )
  expect(doc.toJSON().rows.map(({ status }) => status)).toEqual(['lost', 'won', 'open'])
})

test('each record is converted with the time of its own edit', () => {
  const [schema, base] = [releases.status, begin()]
  const stored = [...base, ...migrate(schema, base)]
  const [old, cat] = [open('ben', first, base), open('cat', schema, stored)]
  const edits = [old.change(({ rows }) => rows.at(0).done.set(true))]
  stored.push(cat.change(({ rows }) => [0, 1].map((i) => rows.at(i).status.set('lost'))))
  edits.push(old.change(({ rows }) => rows.at(1).done.set(true)))
  expect(
    convert(schema, stored, edits)
      .doc.toJSON()
      .rows.map(({ status }) => status),
  ).toEqual(['lost', 'won', 'open'])
})

describe.each([
  ['in place', releases.status, ({ rows }) => [...rows], { done: 'status' }],
  ['two steps', releases['two steps'], ({ rows }) => [...rows], { done: 'stage' }],
  ['a map', releases['a map'], ({ rows, byId }) => [...rows].map(({ id }) => byId.get(id)), { name: 'title' }],
  ['copies', cards, (root) => [...root.cards], { done: 'status', tag: 'tag' }],
  ['computed records', computed, (root) => [...root.computed], { name: 'label', done: 'state', tag: 'group' }],
])('%s', (_, schema, recordsOf, forms) => {
  test('of late edits and concurrent writes in the new form, the last of each register wins', () => {
    for (let seed = 1; seed <= historyRuns / 10; seed += 1) {
      const [random, base] = [seededRandom(seed), begin()]
      const stored = [...base, ...migrate(schema, base)]
      const [ben, cat] = [open('ben', first, base), open('cat', schema, stored)]
      const [edits, writes, winners] = [[], [], new Map()]
      for (let i = 0; i < 10; i += 1) {
        const [row, field] = [random.below(2), ['name', 'done', 'tag'][random.below(3)]]
        const isLate = !forms[field] || random.below(2) === 0
        if (isLate && field === 'done' && ben.root.rows.at(row).done.value) continue
        if (isLate) edits.push(ben.change(({ rows }) => rows.at(row)[field].set(field === 'done' || `ben${i}`)))
        else writes.push(cat.change((root) => recordsOf(root)[row][forms[field]].set(`cat${i}`)))
        if (forms[field]) winners.set(`${row} ${forms[field]}`, isLate ? undefined : `cat${i}`)
      }
      // Some of the writes arrive only after the conversion.
      const { doc } = convert(schema, [...stored, ...writes.slice(0, random.below(writes.length + 1))], edits)
      for (const write of writes) doc.apply(write)
      const timely = open('dan', schema, [...base, ...edits, ...migrate(schema, [...base, ...edits])])
      for (const [place, winner] of winners) {
        const [row, field] = place.split(' ')
        const [actual, converted] = [doc, timely].map(({ root }) => recordsOf(root)[row][field].value)
        expect(actual, `seed ${seed}, ${place}`).toBe(winner ?? converted)
      }
    }
  })
})

test('a value that is computed from a counter has the time of its last increment', () => {
  const [schema, base] = [score, begin()]
  const stored = [...base, ...migrate(schema, base)]
  const [ben, cat] = [open('ben', first, base), open('cat', schema, stored)]
  const edits = [ben.change(({ votes }) => votes.increment(1))]
  stored.push(cat.change((root) => [root.score.set(99), root.count.set(99)]))
  edits.push(ben.change(({ rows }) => rows.delete(0)))
  expect(convert(schema, stored, edits).doc.toJSON()).toMatchObject({ score: 99, count: 2 })
})

describe('in a tree that was a list', () => {
  const namesOf = (nodes) => nodes.map(({ name, children }) => (children.length > 0 ? [name, namesOf(children)] : name))
  const append = ({ rows }) => rows.create({ name: 'Hooli' })
  const idsOf = (root) => root.cards.children().map(({ id }) => id)

  test.each([
    ['nested', ([a]) => ({ parent: a }), [['Acme', ['Initech']], 'Globex', 'Hooli']],
    ['moved', ([a]) => ({ before: a }), ['Initech', 'Acme', 'Globex', 'Hooli']],
  ])('an appended record stays last if its neighbour is %s', (_, place, expected) => {
    const { doc } = meet(cards, append, (root) => root.cards.move(idsOf(root)[2], place(idsOf(root))))
    expect(namesOf(doc.toJSON().cards)).toEqual(expected)
  })

  test('an inserted record stays in its place if its neighbour leaves', () => {
    const { doc } = meet(
      cards,
      ({ rows }) => rows.create({ name: 'Hooli' }, 2),
      (root) => root.cards.move(idsOf(root)[1], { parent: idsOf(root)[2] }),
    )
    expect(namesOf(doc.toJSON().cards)).toEqual(['Acme', 'Hooli', ['Initech', ['Globex']]])
  })

  test('an edit keeps a deleted node, and no other', () => {
    const { doc, unconverted } = meet(
      cards,
      ({ rows }) => rows.at(0).name.set('Acme Ltd'),
      (root) => {
        const [a, b] = idsOf(root)
        root.cards.move(b, { parent: a })
        root.cards.delete(a)
      },
    )
    expect([namesOf(doc.toJSON().cards), unconverted]).toEqual([['Acme Ltd', 'Initech'], []])
  })

  test('an edit of a purged node is reported', () => {
    const { unconverted } = meet(
      cards,
      ({ rows }) => rows.at(0).name.set('Acme Ltd'),
      (root) => {
        const [a] = idsOf(root)
        root.cards.delete(a)
        root.cards.purge(a)
      },
    )
    expect(unconverted).toMatchObject([{ patches: [{ value: { name: 'Acme Ltd' } }] }])
  })

  test('a new record keeps the deleted folder that the migration has made', () => {
    const { doc } = meet(releases['a tree'], append, ({ outline }) => outline.clear())
    expect([...doc.root.outline].map(({ title }) => title.value)).toEqual(['Open', 'Hooli'])
  })
})

test('an appended record stays last in a list if its neighbour is moved', () => {
  const { doc } = meet(
    releases['another list'],
    ({ rows }) => rows.create({ name: 'Hooli' }),
    ({ tasks }) => tasks.move(2, 0),
  )
  expect(doc.toJSON().tasks.map(({ title }) => title)).toEqual(['Initech', 'Acme', 'Globex', 'Hooli'])
})

test('a record that the migration has made is found after others have renamed and moved it', () => {
  const { doc } = meet(
    releases['another list'],
    ({ rows }) => rows.at(1).done.set(true),
    ({ tasks }) => {
      tasks.at(1).title.set('Globex Ltd')
      tasks.create({ title: 'Hooli' }, 0)
    },
  )
  expect(doc.toJSON().tasks.filter(({ isDone }) => isDone)).toEqual([{ title: 'Globex Ltd', isDone: true }])
})

describe.each([
  ['another list', ({ tasks }) => [...tasks]],
  ['a tree', ({ outline }) => outline.children(outline.children()[1].id)],
])('records in %s keep their identity', (name, tasksOf) => {
  const tick = (root) => tasksOf(root)[1].isDone.enable()
  const shown = ({ doc }) =>
    tasksOf(doc.root).map(({ title, isDone }) => `${title.value}${isDone.value ? ' done' : ''}`)

  test('if another takes their place', () => {
    const edits = [({ rows }) => rows.delete(1), ({ rows }) => rows.create({ name: 'Hooli' }, 1)]
    expect(shown(meet(releases[name], edits, tick))).toContain('Hooli')
  })

  test('if they are renamed and moved', () => {
    const edits = [({ rows }) => rows.at(1).name.set('Globex Ltd'), ({ rows }) => rows.move(1, 2)]
    expect(shown(meet(releases[name], edits, tick))).toEqual(['Acme', 'Initech', 'Globex Ltd done'])
  })
})

test.each([0, 1])('two late edits of one old value merge as they would have, whichever returns first', (order) => {
  const [schema, base] = [releases.split, begin()]
  const edits = ['Bob Ray', 'Ann Fox'].map((name) =>
    open(name, first, base).change(({ rows }) => rows.at(0).name.set(name)),
  )
  const history = [...base, ...migrate(schema, base)]
  for (const edit of order === 0 ? edits : edits.toReversed())
    history.push(edit, ...convert(schema, history, [edit]).made)
  expect(open('cat', schema, history).toJSON().rows[0]).toMatchObject({ given: 'Ann', family: 'Fox' })
})

test('an edit that another tab has stored meanwhile is left for the next conversion', () => {
  const [schema, base] = [releases['rich text'], begin()]
  const old = open('ben', first, base)
  const edits = ['!', '?'].map((key) => old.change(({ notes }) => notes.append(key)))
  const stored = [...base, ...migrate(schema, base)]
  const [batch] = outdatedBatches({ history: [...stored, ...edits], edits: edits.slice(0, 1), outgoing: [] }, 1)
  expect(batch.stored).toEqual(stored)
})

test('typing merges with that of others in the converted text', () => {
  const { doc } = meet(
    releases['rich text'],
    ({ notes }) => notes.append(' at nine'),
    ({ notes }) => {
      notes.insert(0, 'Please ')
      notes.mark(0, 6, 'bold')
    },
  )
  expect(`${doc.root.notes}`).toBe('Please call them on Monday at nine')
  expect(doc.root.notes.blocks()[0].runs[0]).toMatchObject({ text: 'Please', marks: { bold: true } })
})

test.each([
  ['call you all soon on', 'call them early on Monday', 'call you all soon early on'],
  ['call them Monday', 'call them on or Monday', 'call them or Monday'],
  ['call them on', 'call them on this Monday', 'call them on this '],
  ['call them onMonday', 'do call them on Monday', 'do call them onMonday'],
])('a converted text %j merges with %j word by word', (bens, cats, both) => {
  const { doc } = meet(
    choosy,
    ({ notes }) => notes.set(bens),
    ({ words }) => words.set(cats),
  )
  expect(`${doc.root.words}`).toBe(both)
})

test.each([
  ['text', choosy, 'words'],
  ['rich text', releases['rich text'], 'notes'],
])('a converted word of a %s that has lost its spaces does not join a concurrent one', (_, schema, field) => {
  const { doc, history } = meet(
    schema,
    ({ notes }) => notes.set('ring them on Monday'),
    (root) => root[field].delete(0, 'call them on Monday'.length),
  )
  doc.apply(open('dan', schema, history).change((root) => root[field].insert(0, 'soon')))
  expect(`${doc.root[field]}`).toMatch(/^(ring soon|soon ring)$/)
})

describe.each([
  ['text', choosy, 'words'],
  ['rich text', releases['rich text'], 'notes'],
])('a converted change of a %s stays if somebody undoes a change of the same word', (_, schema, field) => {
  test.each([
    ['call them on Friday', 'call them on Friday', 'call them on Friday'],
    ['call him on Monday', 'call him on Monday', 'call him on Monday'],
    ['call on Monday', 'call on Monday', 'call on Monday'],
    ['call him on Monday', 'call her on Monday', /^call (him her|her him) on Monday$/],
    ['ring him on Monday', 'ring them on Friday', /^ring (him|ring him) on Friday$/],
  ])('%j and %j', (bens, cats, both) => {
    const base = begin()
    const edit = open('ben', first, base).change(({ notes }) => notes.set(bens))
    const stored = [...base, ...migrate(schema, base)]
    const cat = open('cat', schema, stored)
    const undo = cat.undoManager()
    const write = (text) =>
      text.set(field === 'words' ? cats : { content: [{ type: 'paragraph', content: [{ type: 'text', text: cats }] }] })
    const { doc, made } = convert(schema, [...stored, cat.change((root) => write(root[field]))], [edit])
    for (const change of [edit, ...made]) cat.apply(change)
    for (const { root } of [doc, cat])
      expect(`${root[field]}`).toMatch(typeof both === 'string' ? new RegExp(`^${both}$`) : both)
    doc.apply(undo.undo())
    // The space that has kept two different words apart is ordinary text, and stays.
    const shown = (text: string) => (both === bens ? text : text.replace('  ', ' ').trim())
    for (const { root } of [doc, cat]) expect(shown(`${root[field]}`)).toBe(bens)
  })
})

test('an edit of a record that the migration has deleted reaches its copy', () => {
  const { doc } = meet(moved, ({ rows }) => rows.at(2).name.set('Initrode'))
  expect(doc.toJSON().tasks.map(({ title }) => title)).toEqual(['Acme', 'Globex', 'Initrode'])
})

test('the time for a long word does not grow with its square', () => {
  const base = begin()
  const word = '1'.repeat(300_000)
  const edit = open('ben', first, base).change(({ rows }) => rows.at(0).name.set(word))
  const schema = releases['another list']
  expect(JSON.stringify(convert(schema, [...base, ...migrate(schema, base)], [edit]).doc).split(word)).toHaveLength(3)
})

test('edits are converted once', () => {
  const { history, edits, made } = meet(releases['rich text'], ({ notes }) => notes.append('!'))
  expect(made).toHaveLength(1)
  expect(convert(releases['rich text'], [...history], [...edits, ...made]).made).toEqual([])
  expect(convert(releases['rich text'], [...history, ...edits, ...made], edits).made).toEqual([])
})

test('edits that one release has converted are converted further by the next', () => {
  const { history, edits, made } = meet(releases.status, ({ rows }) => {
    rows.at(0).done.set(true)
    rows.at(1).name.set('Globex Ltd')
  })
  const schema = releases['two steps']
  const second = schema.migrations[1].change(open('cat', schema, history).snapshot())
  const { doc } = convert(schema, [...history, second], [...edits, ...made])
  expect(doc.toJSON().rows).toMatchObject([{ stage: 2 }, { name: 'Globex Ltd', stage: 1 }, { stage: 1 }])
})

describe('an edit is reported, and the others are converted,', () => {
  test('if the migration throws for it', () => {
    const append =
      (key: string) =>
      ({ notes }) =>
        notes.append(key)
    const { doc, unconverted } = meet(choosy, [append('!'), ({ price }) => price.set(-1), append('?')])
    expect(doc.toJSON()).toMatchObject({ words: 'call them on Monday!?', cents: 300, price: 3 })
    expect(unconverted).toMatchObject([
      { message: expect.stringContaining('a negative price'), patches: [{ path: ['price'], value: -1 }] },
    ])
  })

  test('if its record is gone', () => {
    const { doc, unconverted } = meet(
      releases['another list'],
      [0, 1].map(
        (i) =>
          ({ rows }) =>
            rows.at(i).done.set(true),
      ),
      ({ tasks }) => tasks.delete(0),
    )
    expect(doc.toJSON().tasks).toMatchObject([{ title: 'Globex', isDone: true }, { title: 'Initech' }])
    expect(unconverted).toMatchObject([{ patches: [{ path: ['tasks', 0], value: { title: 'Acme', isDone: true } }] }])
  })

  test('if it would remove a suggestion', () => {
    const { unconverted } = meet(
      releases['rich text'],
      ({ notes }) => notes.append('!'),
      ({ notes }) => suggest(notes, { by: 'cat', atMs: 1 }).insert(0, 'Please '),
    )
    expect(unconverted).toHaveLength(1)
  })
})
