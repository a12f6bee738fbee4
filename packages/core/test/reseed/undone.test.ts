/** A deletion that its author has undone takes nothing from the stored document. */
import { describe, expect, test } from 'vitest'
import { defineSchema, type Fields, list, lww, orMap, pnCounter, struct, text, tree } from '../../src/index.ts'
import { reseeded } from './support.ts'

const column = struct({ name: lww<string>(), cards: list<string>(), votes: pnCounter() })
const fields = { release: lww<number>(), notes: text(), list: list(column), map: orMap(column), tree: tree(column) }
const schema = defineSchema(fields)
type Root = Fields<typeof fields>

const seedOf = (release: number) => (root: Root) => {
  const todo = { name: 'To do', votes: 1 }
  root.release.set(release)
  root.notes.set('We ship on Monday at noon.')
  root.list.create(todo)
  root.map.set('todo', todo)
  root.tree.create(todo, { id: 'todo' })
}

describe.each([
  ['list', (root: Root) => root.list.get(0), (root: Root) => root.list.delete(0)],
  ['map', (root: Root) => root.map.get('todo'), (root: Root) => void root.map.delete('todo')],
  ['tree', (root: Root) => root.tree.get('todo'), (root: Root) => void root.tree.delete('todo')],
])('a record in a %s', (_, columnOf, remove) => {
  const stored = [seedOf(1), (root: Root) => void columnOf(root)?.cards.push('Roof')] as const
  const vote = (root: Root) => columnOf(root)?.votes.increment()

  test('keeps what others have added', () => {
    const other = (root: Root) => root.notes.clear()
    const { merged } = reseeded(schema, stored, [seedOf(2), remove, other, 'undo', 'undo', vote])
    expect(columnOf(merged.root)?.toJSON()).toEqual({ name: 'To do', cards: ['Roof'], votes: 2 })
  })

  test('can be deleted again', () => {
    const { merged } = reseeded(schema, [seedOf(1)], [seedOf(2), remove, 'undo', remove])
    expect(columnOf(merged.root)).toBeUndefined()
  })
})

test('a text keeps a correction in its place', () => {
  const correct = (root: Root) => root.notes.set('We ship on Friday at noon.')
  const [clear, add] = [(root: Root) => root.notes.clear(), (root: Root) => root.notes.append(' Really.')]
  const { merged } = reseeded(
    schema,
    [seedOf(1), correct],
    [seedOf(2), add, clear, (root) => root.list.clear(), 'undo', 'undo'],
  )
  expect(`${merged.root.notes}`).toBe('We ship on Friday at noon. Really.')
})
