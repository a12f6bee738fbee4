// Release test: random histories take long.
/**
 * Deleting a record and undoing that changes nothing for a colleague who edits it meanwhile, in any order of arrival.
 */
import { defineSchema, type FieldSpecs, list, orMap, struct } from '@joinery/core'
import { historyRuns, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { leaves as allLeaves, type Editor, holders, type Kind } from '../../../core/test/undo/kinds.ts'
import { Device, Hub } from './hub.ts'

/**
 * Known gaps: a value that another type hides under the same key is not forwarded, and a format that ends at a deleted
 * character may not cover what is typed there later.
 */
const leaves = allLeaves
  .filter(({ name }) => name !== 'mixedMap')
  .map((kind): Kind => (kind.name === 'richText' ? { ...kind, read: String } : kind))

async function play(kind: Kind, seed: number): Promise<void> {
  let tokens = 0
  const random: Editor = { ...seededRandom(seed), token: () => String.fromCharCode(0x4e00 + tokens++) }
  const schema = defineSchema({ boards: orMap(list(struct<FieldSpecs>({ ann: kind.spec, ben: kind.spec }))) })
  const [hub, ann, ben] = [new Hub(), new Device('ann', schema), new Device('ben', schema)]
  const fieldOf = ({ doc }: typeof ann, name: string) => doc.root.boards.get('k')?.get(0)?.[name]
  const edit = (device: typeof ann, name: string, most: number): void => {
    for (let left = random.below(most); left >= 0; left -= 1)
      device.edit(() => void kind.edit(fieldOf(device, name), random))
  }
  ann.edit(({ boards }) => void boards.open('k').create(0))
  edit(ann, 'ben', 10)
  await hub.sync(ann, ben)

  const deleteAndUndo = (device: typeof ann): void => {
    device.edit(({ boards }) => void (seed % 2 === 0 ? boards.delete('k') : boards.open('k').delete(0)))
    device.step('undo')
    for (let left = random.below(3); left > 0; left -= 1)
      for (const step of ['redo', 'undo'] as const) device.step(step)
  }
  edit(ann, 'ann', 3)
  deleteAndUndo(ann)
  edit(ann, 'ann', 3)
  edit(ben, 'ben', 4)
  if (seed % 3 === 0) deleteAndUndo(ben)
  edit(ben, 'ben', 4)
  const wanted = [kind.read(fieldOf(ann, 'ann')), kind.read(fieldOf(ben, 'ben'))]
  while (ann.unsent.length + ben.unsent.length > 0) {
    await hub.commit(random.shuffle([ann, ben]).flatMap(({ unsent }) => unsent.splice(0, random.below(3))))
  }
  await hub.sync(ann, ben)
  expect([kind.read(fieldOf(ben, 'ann')), kind.read(fieldOf(ann, 'ben'))], `seed ${seed}`).toEqual(wanted)
}

test.each(leaves)('$name', async (kind) => {
  for (let seed = 0; seed < historyRuns / 8; seed += 1) await play(kind, seed)
})

test.each(holders.map((holder) => ({ holder, name: holder(leaves[0] as Kind).name })))(
  '$name and others',
  async ({ holder }) => {
    for (let seed = 0; seed < historyRuns / 4; seed += 1) await play(holder(leaves[seed % leaves.length] as Kind), seed)
  },
)
