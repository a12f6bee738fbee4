/** Users write one key concurrently, see each other's writes, and undo them. */
import { historyRuns, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { defineSchema, lww, orMap, struct } from '../../src/index.ts'
import { Person, sync } from './people.ts'

const schema = defineSchema({ plain: orMap(), records: orMap(struct({ x: lww<string>() })) })
type User = Person<typeof schema.fields>

const write = ({ doc }: User, value: string) =>
  doc.change(({ plain, records }) => [plain.set('k', value), records.open('k').x.set(value)])

function expectOnly(users: User[], value: string): void {
  sync(...users)
  for (const { doc } of users) {
    expect(doc.toJSON()).toEqual({ plain: { k: value }, records: { k: { x: value } } })
    expect([doc.root.plain.writes('k').length, doc.root.plain.contested()]).toEqual([1, []])
  }
}

function start(): [User, User, User] {
  const users = ['ann', 'ben', 'cem'].map((name) => new Person(name, schema)) as [User, User, User]
  for (const value of ['first', 'second']) write(users[2], value)
  sync(...users)
  write(users[0], 'ann')
  write(users[1], 'ben')
  sync(...users)
  return users
}

test('concurrent undos restore the earlier value, which its author can still undo', () => {
  const users = start()
  const [ann, ben, cem] = users
  for (const { undo } of [ann, ben]) undo.undo()
  expectOnly([ann], 'ben')
  expectOnly([ben], 'ann')
  expectOnly(users, 'second')
  ann.undo.redo()
  expectOnly(users, 'ann')
  ann.undo.undo()
  expectOnly(users, 'second')
  cem.undo.undo()
  expectOnly(users, 'first')
})

test('the earlier value returns in any order of undo, redo, delivery and restart', () => {
  const random = seededRandom(45)
  for (let run = 0; run < historyRuns; run += 1) {
    const users = start().slice(0, 2)
    for (let step = 0; step < 8; step += 1) {
      const [user, other] = random.shuffle(users) as [User, User]
      const actions = [() => user.undo.undo(), () => user.undo.redo(), () => user.receive(other)]
      actions[random.below(3)]?.()
    }
    users[0]?.restart()
    for (const { undo } of users) undo.undo()
    sync(...users)
    expect(users[0]?.doc.toJSON(), `run ${run}`).toEqual({ plain: { k: 'second' }, records: { k: { x: 'second' } } })
  }
})

test('several writes are undone in turn behind a concurrent one', () => {
  const users = start()
  write(users[0], 'agreed')
  sync(...users)
  for (const [i, user] of users.entries()) for (const step of [1, 2]) write(user, `${i}.${step}`)
  sync(...users)
  for (const { undo } of [...users, ...users]) undo.undo()
  expectOnly(users, 'agreed')
})

test('undo adds no fallback to a key whose writes are merged', () => {
  const [{ doc, undo }] = start()
  const map = doc.root.plain
  map.observer = { changed: () => undefined, cleared: () => undefined, mergesWrites: () => true }
  undo.undo()
  expect(
    map
      .open('k', lww())
      .state.live()
      .map(({ value }) => value),
  ).toEqual(['ben'])
})
