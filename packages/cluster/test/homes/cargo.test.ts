import { actorId, Doc, HybridClock, type OrMap, replicaId } from '@joinery/core'
import { historyRuns, historySeed, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { bury, type Cargo, isBookkeeping, pack, removePacked, unpack } from '../../src/homes/cargo.ts'
import { fieldKey, parseFieldKey } from '../../src/model/field-keys.ts'
import { fieldsOf } from '../../src/view/records.ts'

const FIELDS = ['status', 'tag.a', 'tag.b']

function place() {
  const doc = new Doc({
    actor: { id: actorId(replicaId('node'), new Uint8Array(12)), clock: new HybridClock(() => 1_000) },
    incarnation: '1',
  })
  const map = fieldsOf(doc)
  return { map, edit: (write: (map: OrMap) => void) => void doc.change(() => write(map)) }
}

function valuesOf(map: OrMap): object {
  const keys = [...map.keys()].filter((key) => !isBookkeeping(key))
  return Object.fromEntries(keys.map((key) => [key, map.getLww(key)]))
}

test('copies of a machine that arrive in any order, and repeatedly, give its last state', () => {
  for (let run = 0; run < historyRuns; run += 1) {
    const random = seededRandom(historySeed + run)
    const [source, target] = [place(), place()]
    const copies: Cargo[] = []
    for (let timeMicros = 1; timeMicros <= 12; timeMicros += 1) {
      const [field, choice] = [FIELDS[random.below(FIELDS.length)] as string, random.below(5)]
      source.edit((map) => {
        if (choice < 3) map.setLww(fieldKey(field, 'vm'), timeMicros, { timeMicros })
        else if (choice < 4) bury(map, { field, id: 'vm' }, 0)
        else for (const key of [...map.keys()]) bury(map, parseFieldKey(key)!, 0)
      })
      copies.push(pack(source.map, ['vm']).cargo)
    }
    const arrivals = [copies.at(-1)!]
    for (let i = 0; i < 6; i += 1) arrivals.splice(random.below(i + 2), 0, copies[random.below(copies.length)]!)
    for (const cargo of arrivals) target.edit((map) => unpack(map, cargo))
    expect(valuesOf(target.map), `seed ${historySeed + run}`).toEqual(valuesOf(source.map))
  }
})

test('a machine that returns before it has departed is not removed', () => {
  const { map, edit } = place()
  edit(() => map.setLww('status:vm', 'running'))
  const { cargo, packed } = pack(map, ['vm'])
  edit(() => unpack(map, cargo))
  edit(() => removePacked(map, cargo[0]!, packed))
  expect(valuesOf(map)).toEqual({ 'status:vm': 'running' })
})
