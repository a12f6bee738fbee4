import {
  type Actor,
  Doc,
  defineSchema,
  ewFlag,
  type Fields,
  list,
  lww,
  mvRegister,
  orMap,
  orSet,
  pnCounter,
  struct,
  Text,
  text,
} from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { seededRandom } from '@joinery/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { localChange } from '../../src/local/pending-changes.ts'
import { repeatEdits } from '../../src/provisional/repeat.ts'

const schema = defineSchema({
  body: text(),
  title: lww(),
  done: ewFlag(),
  owner: mvRegister(),
  tags: orSet(),
  prefs: orMap(),
  cards: list(struct({ name: lww(), tags: orSet() })),
  notes: orMap(struct({ body: text(), votes: pnCounter() })),
})
const loader = {
  schema,
  drawActor: () => newActor('ben'),
  load: (parts: readonly Uint8Array[], actor: Actor) => Doc.load(parts, { actor, schema, copies: true }),
}

/** Anna and Ben type unique characters in turns. Then his edits are repeated without hers. */
function typeTogether(seed: number) {
  const { below } = seededRandom(seed)
  const anna = new Doc({ schema, actor: newActor('anna'), incarnation: 'one', copies: true })
  anna.change(({ body }) => body.insert(0, '>abcdef'))
  const history = [anna.snapshot()]
  const [ben, target] = [loader.load(history, newActor('ben')), loader.load(history, newActor('ben'))]
  const expected = new Set('>abcdef')
  const edits = []
  for (let i = 0; i < 60; i += 1) {
    const author = below(3) === 0 ? anna : ben
    const shown = [...author.root.body.toString()]
    const at = 1 + below(shown.length)
    const removed = shown.slice(at, at + below(3))
    const added = [0x4e00 + i, 0x1f600 + i].slice(below(3)).map((code) => String.fromCodePoint(code))
    const bytes = author.change(({ body }) => {
      const position = shown.slice(0, at).join('').length
      body.delete(position, removed.join('').length)
      body.insert(position, added.join(''))
    })
    if (bytes === undefined) continue
    history.push(bytes)
    for (const doc of [anna, ben]) doc.apply(bytes)
    if (author === anna) continue
    edits.push(localChange(bytes, i, 'written'))
    for (const each of removed) expected.delete(each)
    for (const each of added) expected.add(each)
  }
  const { stashed } = repeatEdits(loader, history, edits, target)
  return { stashed, expected, seen: [...ben.root.body.toString()], result: [...target.root.body.toString()] }
}

it('repeats exactly the own typing, in the order in which it was shown', () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    const { stashed, expected, seen, result } = typeTogether(seed)
    expect([stashed, result.toSorted()], `seed ${seed}`).toEqual([[], [...expected].sort()])
    expect(result.filter((each) => seen.includes(each))).toEqual(seen.filter((each) => expected.has(each)))
  }
})

it('does not compare the whole text for each key', () => {
  const ids = vi.spyOn(Text.prototype, 'ids')
  onTestFinished(() => ids.mockRestore())
  typeTogether(1)
  expect(ids).not.toHaveBeenCalled()
})

type Edit = (root: Fields<typeof schema.fields>) => unknown

/** Repeats Ben's edits without Anna's, in a document where Cara has since made hers. */
function repeated(lost: Edit, own: readonly Edit[], later: Edit = () => {}) {
  const anna = new Doc({ schema, actor: newActor('anna'), incarnation: 'one', copies: true })
  anna.change(({ cards, notes, prefs }) => {
    for (const name of ['one', 'two']) cards.create({ name })
    notes.open('old').body.insert(0, 'text')
    notes.open('old').votes.increment()
    prefs.set('old', 0)
  })
  const base = anna.snapshot()
  const history = [base, anna.change(lost) ?? expect.fail()]
  const ben = loader.load(history, newActor('ben'))
  const edits = own.map((edit, i) => localChange(ben.change(edit) ?? expect.fail(), i, 'written'))
  const cara = loader.load([base], newActor('cara'))
  cara.change(later, { timeMicros: (edits.at(-1)?.timeMicros ?? 0) + 1_000 })
  const target = loader.load([cara.snapshot()], newActor('ben'))
  const { stashed } = repeatEdits(loader, [...history, ...edits.map(({ bytes }) => bytes)], edits, target)
  return { stashed, value: target.toJSON() }
}

const writeAll =
  (value: string): Edit =>
  ({ title, done, owner, tags, prefs, cards }) => {
    for (const register of [title, owner, cards.at(0)?.name]) register?.set(value)
    for (const set of [tags, cards.at(1)?.tags]) set?.add(value)
    prefs.set('key', value)
    done.enable()
  }

it('repeats writes of the values that the lost change had written', () => {
  expect(repeated(writeAll('x'), [writeAll('x')]).value).toMatchObject({
    title: 'x',
    done: true,
    owner: ['x'],
    tags: ['x'],
    prefs: { key: 'x' },
    cards: [{ name: 'x' }, { tags: ['x'] }],
  })
})

it('does not overwrite or remove later writes', () => {
  const remove: Edit = ({ prefs, notes }) => [prefs.remove('old'), notes.remove('old')]
  const later: Edit = (root) => [writeAll('new')(root), root.prefs.set('old', 1)]
  const { value } = repeated(writeAll('lost'), [writeAll('old'), remove], later)
  expect(value).toMatchObject({ title: 'new', prefs: { key: 'new', old: 1 }, cards: [{ name: 'new' }, {}] })
  expect([value.owner?.toSorted(), value.tags?.toSorted(), value.notes ?? {}]).toEqual([
    ['new', 'old'],
    ['new', 'old'],
    {},
  ])
})

it('stashes an edit of a lost record that came with typing, but not the typing after it', () => {
  const both: Edit = ({ cards, body }) => [cards.at(2)?.name.set('his'), body.insert(0, 'a')]
  const { stashed, value } = repeated(({ cards }) => cards.create(), [both, ({ body }) => body.insert(1, 'b')])
  expect([stashed.length, value.body]).toEqual([1, 'ab'])
})

it('restores a repeated word, although a lost change lies between its deletion and the undo', () => {
  const anna = new Doc({ schema, actor: newActor('anna'), incarnation: 'one', copies: true })
  anna.change(({ body }) => body.append('Buy '))
  const history = [anna.snapshot()]
  const [ben, target] = [loader.load(history, newActor('ben')), loader.load(history, newActor('ben'))]
  const undo = ben.undoManager()
  const steps = [
    () => ben.change(({ body }) => body.append('milk')),
    () => ben.change(({ body }) => body.delete(4, 4)),
    () => undo.undo(),
  ]
  const edits = steps.map((step, i) => {
    const lost = anna.change(({ title }) => title.set(i)) as Uint8Array
    ben.apply(lost)
    undo.stopGrouping()
    const bytes = step() as Uint8Array
    history.push(lost, bytes)
    return localChange(bytes, i, 'written')
  })
  const { stashed } = repeatEdits(loader, history, edits, target)
  expect([stashed, target.toJSON().body]).toEqual([[], 'Buy milk'])
})
