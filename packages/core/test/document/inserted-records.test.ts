/**
 * `push` and `insert` in a list of records make records. Released versions stored plain values there, which stay as
 * they are.
 */
import { testActor } from '@joinery/testing'
import { describe, expect, it } from 'vitest'
import { Doc, defineSchema, list, lww, orSet, Rga, struct, text } from '../../src/index.ts'
import { refusal } from '../fuzz/harness.ts'

const card = struct({ title: lww<string>(), labels: orSet<string>() })
const schema = defineSchema({ cards: list(card), texts: list(text()), names: list(lww<string>()) })
const open = (name = 'ann') => new Doc({ schema, incarnation: 'i', actor: testActor(name) })

describe('a value that is inserted', () => {
  it('becomes a record that merges, at every replica', () => {
    const [ann, bob] = [open(), open('bob')]
    const made = ann.change(({ cards, texts, names }) => {
      cards.push({ title: 'b' }, { labels: ['warm'] })
      cards.insert(0, { title: 'a' })
      texts.push('half')
      names.push('x')
    })
    bob.apply(made as Uint8Array)
    const edits = [ann, bob].map((doc, i) =>
      doc.change(({ cards, texts }) => {
        cards.get(1)?.labels.add(`${i}`)
        texts.get(0)?.insert(4, ' a')
      }),
    )
    for (const doc of [ann, bob]) for (const edit of edits) doc.apply(edit as Uint8Array)
    const cards = [{ title: 'a' }, { title: 'b', labels: ['0', '1'] }, { labels: ['warm'] }]
    for (const doc of [ann, bob]) expect(doc.toJSON()).toEqual({ cards, texts: ['half a a'], names: ['x'] })
  })

  it('has its place after the element with an id, also a deleted one, and is undone in one step', () => {
    const doc = open()
    const undo = doc.undoManager({ groupMs: 0 })
    doc.change(({ cards }) => cards.push({ title: 'a' }, { title: 'c' }))
    const id = doc.root.cards.idAt(0)
    doc.change(({ cards }) => cards.delete(0))
    let ids: string[] = []
    doc.change(({ cards }) => {
      ids = cards.insertAfter(id, { title: 'a2' }, { title: 'b' })
    })
    expect(ids.map((each) => doc.root.cards.byId(each)?.title.value)).toEqual(['a2', 'b'])
    expect(doc.toJSON()).toEqual({ cards: [{ title: 'a2' }, { title: 'b' }, { title: 'c' }] })
    undo.undo()
    expect(doc.toJSON()).toEqual({ cards: [{ title: 'c' }] })
  })

  it('stays a plain value if it does not fit the schema, at every replica', () => {
    const doc = open()
    const undo = doc.undoManager({ groupMs: 0 })
    const values = [{ title: 'a', addedBy: 'ann' }, { title: 'b' }, { labels: 7 }, 'text', null] as object[]
    let ids: string[] = []
    const made = doc.change(({ cards }) => {
      ids = cards.insertAfter(undefined, ...values)
      cards.push(...values)
    })
    const bob = open('bob')
    bob.apply(made as Uint8Array)
    for (const each of [doc, bob]) {
      expect(each.toJSON()).toEqual({ cards: [...values, ...values] })
      expect(ids.map((id) => each.root.cards.indexOf(id))).toEqual([0, 1, 2, 3, 4])
      expect([each.root.cards.get(0), each.root.cards.get(1)?.title.value]).toEqual([values[0], 'b'])
    }
    undo.undo()
    expect(doc.root.cards.length).toBe(0)
    undo.redo()
    expect(doc.toJSON()).toEqual({ cards: [...values, ...values] })
  })

  it('is refused by create if it does not fit the schema', () => {
    const doc = open()
    const create = () => doc.change(({ cards }) => cards.create({ titel: 'b' } as object))
    expect(refusal(create)).toMatchObject({ code: 'CORE_VALUE_INVALID', message: 'the schema has no "titel"' })
  })

  it('is refused with all others of the call if one is not JSON', () => {
    const doc = open()
    const wrong = [{ title: 'a' }, { titel: 'b' }, { title: new Date(0) }] as object[]
    const refused = doc.change(({ cards, names }) => {
      names.push('before')
      for (const insert of [() => cards.push(...wrong), () => cards.insertAfter(undefined, ...wrong)]) {
        expect(refusal(insert)).toMatchObject({ code: 'CORE_VALUE_INVALID' })
      }
    })
    const bob = open('bob')
    bob.apply(refused as Uint8Array)
    for (const { root } of [doc, bob]) expect([root.cards.length, root.names.length]).toEqual([0, 1])
  })
})

it('values that a released version has stored among records read as they did there', () => {
  const plain = defineSchema({ cards: list() })
  const released = new Doc({ schema: plain, incarnation: 'i', actor: testActor('old') })
  released.change(({ cards }) => cards.push({ title: 'old', extra: 1 }))
  const doc = Doc.load(released.snapshot(), { schema, actor: testActor('ann') })
  doc.change(({ cards }) => cards.push({ title: 'new' }))
  expect(doc.toJSON()).toEqual({ cards: [{ title: 'old', extra: 1 }, { title: 'new' }] })
  expect(doc.root.cards.get(0)).toEqual({ title: 'old', extra: 1 })
  doc.change(({ cards }) => cards.move(0, 1))
  const again = Doc.load(doc.snapshot(), { schema, actor: testActor('ann', 1) })
  expect(again.toJSON()).toEqual({ cards: [{ title: 'new' }, { title: 'old', extra: 1 }] })
})

it('a list on its own stores values', () => {
  const alone = new Rga(testActor('ann'), card)
  alone.push({ title: 'a' })
  expect(alone.get(0)).toEqual({ title: 'a' })
})
