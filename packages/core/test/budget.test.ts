import { expect, test, vi } from 'vitest'
import { Replica } from '../src/document/replica.ts'
import { Doc, defineSchema, json, text } from '../src/index.ts'
import { withBudget } from '../src/internal.ts'
import { parseJsonLd } from '../src/json-ld.ts'
import { newActor } from '../src/system.ts'

const schema = defineSchema({ data: json(), notes: text() })
const items = (length: number) => Array.from({ length }, (_, n) => ({ n }))

function filled() {
  const doc = new Doc({ actor: newActor('ann'), incarnation: 'one', schema })
  doc.change(({ data }) => data.set(['items'], items(200)))
  return doc
}

test.each([
  ['nodes', { nodes: 100, bytes: 1e9 }, items(200)],
  ['bytes', { nodes: 1e9, bytes: 100 }, 'x'.repeat(200)],
])('a change that exhausts a budget of %s is rolled back, and later changes are not charged', (_, left, value) => {
  const doc = filled()
  const before = doc.snapshot()
  const change = () => doc.change(({ data }) => data.set(['more'], value))
  expect(() => withBudget({ ...left, exceeded: 'too much' }, change)).toThrow('too much')
  expect(doc.snapshot()).toEqual(before)
  change()
  expect(doc.root.data.toJSON()).toEqual({ items: items(200), more: value })
})

test('a change that fails before any mutation does not rebuild the document', () => {
  const doc = filled()
  const before = doc.snapshot()
  using rollBack = vi.spyOn(Replica.prototype, 'rollBack')
  expect(() => doc.change(({ notes }) => notes.insert(99, 'x'))).toThrow()
  expect(rollBack).not.toHaveBeenCalled()
  expect(() => doc.change(({ notes }) => [notes.insert(0, 'x'), notes.insert(99, 'x')])).toThrow()
  expect(rollBack).toHaveBeenCalledOnce()
  expect(doc.snapshot()).toEqual(before)
})

test('very deep JSON-LD is refused for its depth', async () => {
  const deep = `${'{"urn:p":'.repeat(20_000)}1${'}'.repeat(20_000)}`
  const refusal = { code: 'CORE_LIMIT_EXCEEDED', message: expect.stringContaining('500 levels') }
  await expect(parseJsonLd(deep)).rejects.toMatchObject(refusal)
})
