import { historySeed, seededRandom } from '@joinery/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { defineSchema } from '../../src/index.ts'
import { Restored } from '../../src/kernel/lists/restored.ts'
import { fields, holders, type Root } from './board.ts'
import { team } from './users.ts'

const edits = Object.values(holders).flatMap(({ get, remove }) => [
  (root: Root) => get(root) && remove(root),
  (root: Root) => get(root)?.notes.append('word'),
  (root: Root) => get(root)?.notes.clear(),
])

test('undo and redo make no copies', () => {
  const link = vi.spyOn(Restored.prototype, 'link')
  onTestFinished(() => link.mockRestore())
  const random = seededRandom(historySeed)
  for (let run = 0; run < 20; run += 1) {
    const { users, sync } = team(defineSchema(fields), (root) => Object.values(holders).map(({ add }) => add(root)))
    for (let step = 0; step < 40; step += 1) {
      const [user, edit] = [random.shuffle(users)[0], random.shuffle(edits)[0]]
      const actions = [() => user?.edit((root) => edit?.(root)), () => user?.undo(), () => user?.redo(), sync]
      actions[random.below(actions.length)]?.()
    }
  }
  expect(link).not.toHaveBeenCalled()
})
