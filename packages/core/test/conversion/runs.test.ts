/** Each run of a migration costs a conversion time in proportion to the whole document. */
import { expect, test } from 'vitest'
import { defineMigration, defineSchema, list, lww, struct } from '../../src/index.ts'
import { convert, first, migrate, open } from './releases.ts'

test.each([
  { count: 1, expected: 2 },
  { count: 2, expected: 3 },
])('edits of $count fields in different records take $expected runs', ({ count, expected }) => {
  let runs = 0
  const second = defineSchema({ ...first.fields, rows: list(struct({ title: lww(), status: lww() })) })
  defineMigration({ name: 'counted', from: first, to: second }, (root, old) => {
    runs += 1
    for (const { id, name, done } of old.rows) {
      root.rows.byId(id).title.set(`${name.value}!`)
      root.rows.byId(id).status.set(done.value ? 'won' : 'open')
    }
  })
  const old = open('old', first)
  const base = ['a', 'b'].map((name) => old.change(({ rows }) => rows.create({ name, done: false })))
  const history = [...base, ...migrate(second, base)]
  const wishes = [({ rows }) => rows.at(0).done.set(true), ({ rows }) => rows.at(1).name.set('c')]
  const edits = wishes.slice(0, count).map((wish) => old.change(wish))
  runs = 0
  const { doc } = convert(second, history, edits)
  expect(doc.toJSON().rows).toMatchObject([{ status: 'won' }, { title: count === 1 ? 'b!' : 'c!' }])
  expect(runs).toBe(expected)
})
