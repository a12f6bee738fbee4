/** Edits of a record that are concurrent with its deletion and the undo of that. */
import { defineSchema, json, list, lww, orMap, pnCounter, purgeExpired, richText, struct, text } from '@joinery/core'
import { describe, expect, test } from 'vitest'
import { Device, Hub } from './hub.ts'

const card = struct({
  x: lww<number>(),
  title: text(),
  votes: pnCounter(),
  notes: richText(),
  steps: list(struct({ name: lww<string>() })),
  labels: orMap(text()),
})
const schema = defineSchema({ cards: list(card), data: json() })
type Person = Device<typeof schema.fields>

const cardOf = ({ doc }: Person) => doc.root.cards.get(0)!
const edit = (person: Person, mutate: (card: ReturnType<typeof cardOf>) => unknown) =>
  person.edit(() => void mutate(cardOf(person)))

function deleteAndUndo(person: Person): void {
  person.edit(({ cards, data }) => {
    cards.delete(0)
    data.delete(['shape'])
  })
  person.step('undo')
}

describe.each(['undo', 'edit'])('the %s arrives first', (first) => {
  async function start() {
    const [hub, ann, ben] = [new Hub(), new Device('ann', schema), new Device('ben', schema)]
    ann.edit(({ cards, data }) => {
      const made = cards.create({ x: 1, title: 'one three', votes: 2, steps: [{ name: 'a' }], labels: { k: 'red' } })
      made.notes.insert(0, 'Pay 200\nEnd')
      data.set(['shape'], { at: [1, 2], parts: [{ id: 'a', size: 1 }] })
    })
    await hub.sync(ann, ben)
    return { hub, ann, ben, sync: () => (first === 'undo' ? hub.sync(ann, ben) : hub.sync(ben, ann)) }
  }

  test('edits of the original merge with those of the copy', async () => {
    const { ann, ben, sync } = await start()
    edit(ben, ({ title, votes, labels }) => [title.insert(4, 'two '), votes.increment(3), labels.delete('k')])
    edit(ann, ({ title }) => title.insert(0, 'zero '))
    deleteAndUndo(ann)
    edit(ann, ({ title, votes, labels }) => [title.append(' 😀'), votes.increment(), labels.open('k').append('!')])
    await sync()
    expect(cardOf(ann).toJSON()).toMatchObject({ title: 'zero one two three 😀', votes: 6, labels: { k: 'red!' } })
  })

  test.each([
    ['edit', ['ben']],
    ['undo', ['ann']],
    ['edit and undo', ['ann', 'ben']],
  ])('an edit of a record that was deleted in format 1 is forwarded if the %s has format 3', async (_, upgraded) => {
    const { ann, ben, sync } = await start()
    ann.edit(({ cards }) => cards.delete(0))
    for (const [name, device] of Object.entries({ ann, ben })) if (upgraded.includes(name)) device.upgrade()
    ann.step('undo')
    edit(ben, ({ title, votes }) => [title.insert(4, 'two '), votes.increment()])
    await sync()
    expect(ann.doc.root.cards.toJSON()).toMatchObject([{ title: 'one two three', votes: 3 }])
  })

  test('a document without format 1 has its log read once, and not replayed', async () => {
    const [hub, ann, ben] = [new Hub(), new Device('ann', schema), new Device('ben', schema)]
    for (const device of [ann, ben]) device.upgrade()
    ann.edit(({ cards }) => cards.create({ votes: 1 }))
    for (let i = 0; i < 3; i += 1) {
      await hub.sync(ann, ben)
      ann.edit(({ cards }) => [
        cards.delete(0),
        purgeExpired({ root: cards, change: (purge) => purge() }, { ageMsMax: 0 }),
      ])
      ann.step('undo')
      edit(ben, ({ votes }) => votes.increment())
      await (first === 'undo' ? hub.sync(ann, ben) : hub.sync(ben, ann))
    }
    expect(hub.replays).toBe(1)
    expect(hub.doc.known(hub.doc.actor.id)).toBe(0)
  })

  test('formats and characters outside the BMP are forwarded', async () => {
    const { ann, ben, sync } = await start()
    edit(ben, ({ title }) => title.append('😀😁'))
    await sync()
    deleteAndUndo(ann)
    edit(ben, ({ title }) => [title.delete(9, 2), title.insert(0, '😂')])
    edit(ben, ({ notes }) => [notes.insert(7, ' now'), notes.mark(4, 11, 'bold', true)])
    edit(ben, ({ notes }) => notes.setBlocks(13, 13, { type: 'heading' }))
    const wanted = cardOf(ben).toJSON()
    await sync()
    expect(cardOf(ann).toJSON()).toEqual(wanted)
  })

  test.each([
    [1, 5],
    [3, 9],
  ])('of two writes the later one wins', async (seconds, winner) => {
    const { ann, ben, sync } = await start()
    const at = (after: number) => ({ timeMicros: cardOf(ann).x.state.time + after * 1e6 })
    deleteAndUndo(ann)
    edit(ben, ({ x }) => x.set(9, at(seconds)))
    edit(ann, ({ x }) => x.set(5, at(2)))
    await sync()
    expect(cardOf(ann).x.value).toBe(winner)
  })

  test('the author can undo a forwarded write, and finds a forwarded record by its id', async () => {
    const { ann, ben, sync } = await start()
    deleteAndUndo(ann)
    edit(ben, ({ steps }) => steps.create({ name: 'b' }))
    const id = cardOf(ben).steps.idAt(1)
    edit(ben, ({ x }) => x.set(9))
    await sync()
    expect(cardOf(ben).x.value).toBe(9)
    ben.step('undo')
    expect(cardOf(ben).x.value).toBe(1)
    expect(cardOf(ben).steps.byId(id)?.name.value).toBe('b')
  })

  test('edits are forwarded once, through several copies', async () => {
    const { hub, ann, ben, sync } = await start()
    for (let i = 0; i < 8; i += 1) {
      deleteAndUndo(ann)
      edit(ben, ({ votes }) => votes.increment())
      if (i % 3 === 0) for (const { unsent } of [ben, ann]) await hub.commit(unsent.splice(0))
    }
    await sync()
    expect(cardOf(ann).votes.value).toBe(10)
  })

  test('if both restore a record, it has what they wrote in either copy', async () => {
    const { ann, ben, sync } = await start()
    for (const [i, person] of [ann, ben].entries()) {
      edit(person, ({ votes }) => votes.increment(10))
      deleteAndUndo(person)
      edit(person, ({ votes, steps }) => [
        votes.increment(),
        i ? steps.get(0)?.name.set('A') : steps.create({ name: 'b' }),
      ])
    }
    await sync()
    expect(ann.doc.root.cards.toJSON()).toMatchObject([{ votes: 24, steps: [{ name: 'A' }, { name: 'b' }] }])
  })

  test('assignments to the elements of a restored array are kept', async () => {
    const { hub, ann, ben, sync } = await start()
    deleteAndUndo(ann)
    if (first === 'undo') await hub.commit(ann.unsent.splice(0))
    for (const x of [5, 6, 7]) {
      await hub.commit(ben.unsent.splice(0))
      ben.edit(({ data }) => data.set(['shape', 'at', 0], x))
    }
    ben.edit(({ data }) => data.set(['shape', 'parts', 0, 'size'], 2))
    await sync()
    expect(ann.doc.root.data.toJSON()).toEqual({ shape: { at: [7, 2], parts: [{ id: 'a', size: 2 }] } })
  })

  test('an assignment waits while the restored array is deleted again', async () => {
    const { ann, ben, sync } = await start()
    deleteAndUndo(ann)
    ann.step('redo')
    ben.edit(({ data }) => data.set(['shape', 'at', 1], 9))
    await sync()
    ann.step('undo')
    await sync()
    expect(ann.doc.root.data.get(['shape', 'at'])).toEqual([1, 9])
  })

  test('an edit does not reach another value that was assigned', async () => {
    const { ann, ben, sync } = await start()
    deleteAndUndo(ann)
    ann.edit(({ data }) => data.set(['shape', 'parts', 0], 0))
    ann.edit(({ data }) => data.set(['shape', 'parts', 0], { id: 'b', size: 1 }))
    ben.edit(({ data }) => data.set(['shape', 'parts', 0, 'size'], 2))
    await sync()
    expect(ann.doc.root.data.get(['shape', 'parts'])).toEqual([{ id: 'b', size: 1 }])
  })

  test('the log is not replayed for an undo that is not concurrent, nor for each conflict of assignments', async () => {
    const { hub, ann, ben, sync } = await start()
    edit(ben, ({ x }) => x.set(2))
    await sync()
    ann.edit(({ cards }) => cards.delete(0))
    ann.step('undo')
    await sync()
    expect(hub.replays).toBe(0)
    for (let i = 0; i < 5; i += 1) {
      for (const [k, person] of [ann, ben].entries())
        person.edit(({ data }) => data.set(['shape', 'at', 0], 10 * i + k + 5))
      await sync()
    }
    expect(hub.replays).toBeLessThan(2)
  })
})
