/** A round uses only the types of the device that computes it. */

import { expect, test } from 'vitest'
import { Doc, defineSchema, list, orSet, pnCounter, SchemaDoc, struct, text } from '../../src/index.ts'
import { nextRound } from '../../src/migrations/forwarding/rounds.ts'
import { newActor } from '../../src/system.ts'
import { keepFormat1 } from './format-1.ts'

const rows = list(struct({ note: text(), votes: pnCounter() }))
const schema = defineSchema({ rows, tags: orSet() })
const incarnation = 'e'

/** In format 1, Ann deletes a record and undoes that, while Ben edits it. */
function historyWithMissedEdit(): Uint8Array[] {
  const upgrade = keepFormat1()
  const [ann, ben] = [
    new Doc({ schema, incarnation, actor: newActor('ann') }),
    new Doc({ schema, incarnation, actor: newActor('ben') }),
  ]
  const changes: Uint8Array[] = []
  for (const doc of [ann, ben])
    doc.subscribe(({ origin, record }) => origin === 'local' && record && changes.push(record.bytes))
  ann.change((root) => {
    root.rows.create({ note: 'one', votes: 1 })
    root.tags.add('tag')
  })
  ben.apply(changes[0]!)
  const undo = ann.undoManager()
  ann.change((root) => root.rows.delete(0))
  undo.undo()
  ben.change((root) => root.rows.get(0)?.note.append(' two'))
  upgrade()
  return changes
}

test.each([
  ['all types', schema, 1],
  ['no type for a field without lists', defineSchema({ rows }), 1],
  ['no type for a part of the record', defineSchema({ rows: list(struct({ note: text() })), tags: orSet() }), 0],
] as const)('a device with %s', (_, known, count) => {
  const actor = newActor('cat')
  const like = new SchemaDoc({ schema: known as typeof schema, incarnation, actor })
  const onError = (error: unknown) => expect.unreachable(`${error}`)
  const work = nextRound({
    like,
    parts: [],
    changes: historyWithMissedEdit(),
    incarnation,
    clock: actor.clock,
    epoch: new Uint8Array(12),
    onError,
  })
  let step = work.next()
  while (!step.done) step = work.next()
  expect(step.value.changes.length).toBe(count)
})
