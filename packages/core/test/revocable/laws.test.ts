/** Random histories of every type, nested in each other, with undo, purges and an upgrade in the middle. */

import { historyRuns, historySeed, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { renameBranches } from '../../src/branches.ts'
import { type ActorId, Doc, defineSchema, purge, purgeExpired, type Spec } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { keepFormat1 } from '../migrations/format-1.ts'
import { holders, type Kind, leaves } from '../undo/kinds.ts'
import { team, type User } from './users.ts'

type Player = User<{ value: Spec }>

function play(kind: Kind, seed: number): void {
  const random = seededRandom(seed)
  let tokens = 0
  const editor = { ...random, token: () => String.fromCharCode(0x4e00 + tokens++) }
  const schema = defineSchema({ value: kind.spec })
  const upgrade = random.below(4) === 0 ? keepFormat1() : undefined
  const { users, ann, sync } = team(schema, ({ value }) => kind.edit(value, editor))
  const start = ann.doc.snapshot()
  const [changes, states] = [[] as Uint8Array[], [start]]
  const watch = ({ doc }: Player) =>
    doc.subscribe(({ origin, bytes }) => origin === 'local' && changes.push(bytes as Uint8Array))
  const someone = () => users[random.below(3)] as Player
  const edit = ({ value }: { value: unknown }) => {
    for (let left = random.below(3); left >= 0; left -= 1) kind.edit(value, editor)
  }
  const load = (...parts: Uint8Array[]) => Doc.load(parts, { schema, actor: testActor('reader') })
  const read = (doc: Player['doc']) => JSON.stringify(kind.read(doc.root.value))
  const actions: [weight: number, act: (user: Player) => unknown][] = [
    [14, (user) => user.edit(edit)],
    [8, (user) => user.undo()],
    [3, (user) => user.redo()],
    [6, (user) => user.receive(someone())],
    [4, (user) => user.receive(someone(), 'snapshots')],
    [2, () => upgrade?.()],
    [2, (user) => user.edit((root) => purge(root))],
    [2, (user) => purgeExpired(user.doc, { ageMsMax: 0 })],
    [1, (user) => [user.restart(), watch(user)]],
    [1, (user) => expect(() => user.edit((root) => [edit(root), expect.fail('abandoned')])).toThrow('abandoned')],
  ]
  const weighted = actions.flatMap(([weight, act]) => new Array<typeof act>(weight).fill(act))
  for (const user of users) watch(user)
  for (let step = 0; step < 40; step += 1) {
    const user = someone()
    weighted[random.below(weighted.length)]?.(user)
    const shown = read(user.doc)
    if (random.below(3) > 0) continue
    states.push(user.doc.snapshot())
    expect(read(load(user.doc.snapshot())), 'a snapshot shows the same').toBe(shown)
  }
  upgrade?.()
  sync()
  const end = ann.doc.snapshot()
  expect(load(start, ...random.shuffle(changes)).snapshot(), 'changes in any order').toEqual(end)
  expect(load(start, ...random.shuffle([...states, ...changes])).snapshot(), 'states among changes').toEqual(end)

  const join = (...parts: Uint8Array[]) => load(...parts).snapshot()
  const [a = start, b = start, c = start] = random.shuffle(states)
  expect(join(a, a), 'idempotent').toEqual(a)
  expect(join(a, b), 'commutative').toEqual(join(b, a))
  expect(join(join(a, b), c), 'associative').toEqual(join(a, join(b, c)))

  const { id } = ann.doc.actor
  const heir = `${id.slice(0, -1)}z` as ActorId
  const there = renameBranches(end, [{ actor: id, heir, after: 0, check: 0 }])
  const back = load(renameBranches(there, [{ actor: heir, heir: id, after: 0, check: 0 }]))
  expect(back.snapshot(), 'renaming an actor and back').toEqual(end)
}

const nested = (inner: readonly Kind[]): Kind[] => holders.flatMap((holder) => inner.map(holder))

test.each([
  ['each type', leaves],
  ['each type in each other', nested(leaves)],
  ['three levels', nested(nested(leaves))],
])('%s: replicas converge, and merging is a join', (_, kinds) => {
  const order = seededRandom(historySeed).shuffle(kinds)
  for (let run = 0; run < historyRuns; run += 1) {
    const kind = order[run % order.length] as Kind
    try {
      play(kind, historySeed + run)
    } catch (cause) {
      throw new Error(`${kind.name}, run ${run}: ${cause}`, { cause })
    }
  }
})
