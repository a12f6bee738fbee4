/** Random histories of every type, in which Ben loses some of Ann's changes, and they arrive later after all. */
import { historyRuns, historySeed, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { Doc, defineSchema, purge, readBundle, type Spec } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { team, type User } from '../revocable/users.ts'
import { holders, type Kind, leaves } from '../undo/kinds.ts'
import { converted, words } from './kinds.ts'
import { withoutOthers } from './losing.ts'

type Player = User<{ value: Spec }>

function play(kind: Kind, seed: number): void {
  const random = seededRandom(seed)
  let tokens = 0
  const editor = { ...random, token: () => String.fromCharCode(0x4e00 + tokens++) }
  const schema = defineSchema({ value: kind.spec })
  const edit = ({ value }: { value: unknown }) => {
    for (let left = random.below(3); left >= 0; left -= 1) kind.edit(value, editor)
  }
  const { ann, ben, cem, sync } = team(schema, (root) => [kind.begin?.(root.value), edit(root)])
  const load = (parts: readonly Uint8Array[], name = 'reader') => Doc.load(parts, { schema, actor: testActor(name, 9) })
  const read = (doc: Player['doc']) => JSON.stringify(kind.read(doc.root.value))
  const act = (user: Player) => {
    const choice = random.below(10)
    if (choice === 0) user.edit((root) => purge(root))
    else if (choice < 3) user.undo()
    else user.edit(edit)
  }
  const [start, version] = [ann.doc.snapshot(), ann.doc.version()]
  const changesOf = ({ doc }: Player) => readBundle(doc.changesSince(version) as Uint8Array)

  for (let step = 0; step < 8; step += 1) {
    const [user, other] = random.below(2) === 0 ? [ann, ben] : [ben, ann]
    if (random.below(4) > 0) user.receive(other)
    act(user)
  }
  const { made, sent: saved, lost } = withoutOthers(ben.doc, version)
  const shown = read(ben.doc)
  expect(read(load([ben.doc.snapshot(), ...made])), 'stand-ins do not affect their changes').toBe(shown)

  const states = [ann.doc.snapshot(), ben.doc.snapshot()]
  ben.doc = load([start], 'ben')
  const changes = [...saved, ...changesOf(ann)]
  for (const { doc } of [ann, ben, cem])
    doc.subscribe(({ origin, bytes }) => origin === 'local' && changes.push(bytes as Uint8Array))
  for (const bytes of saved) {
    expect(ben.doc.apply(bytes), 'the edits apply without the lost changes').toMatchObject({
      changed: true,
      waiting: 0,
    })
    states.push(ben.doc.snapshot())
  }
  expect(read(load([ben.doc.snapshot()])), 'a snapshot shows the same').toBe(read(ben.doc))
  const late = load([ben.doc.snapshot(), ...lost])
  expect(read(late), 'a late change merges as if it had not been lost').toBe(shown)

  cem.receive(ben)
  for (let step = 0; step < 8; step += 1) {
    const [user = ann, other = ben] = random.shuffle([ann, ben, cem])
    if (random.below(3) === 0) user.receive(other, random.below(2) === 0 ? 'changes' : 'snapshots')
    act(user)
    states.push(user.doc.snapshot())
  }
  sync()
  const end = ann.doc.snapshot()
  expect(load([start, ...random.shuffle(changes)]).snapshot(), 'changes in any order').toEqual(end)
  expect(load([start, ...random.shuffle([...states, ...changes])]).snapshot(), 'states among changes').toEqual(end)
  const join = (...parts: Uint8Array[]) => load(parts).snapshot()
  const [a = start, b = start, c = start] = random.shuffle(states)
  expect(join(a, b), 'commutative').toEqual(join(b, a))
  expect(join(join(a, b), c), 'associative').toEqual(join(a, join(b, c)))
}

const nested = (inner: readonly Kind[]): Kind[] => holders.flatMap((holder) => inner.map(holder))

test.each([
  ['each type', leaves, 1],
  ['each type in each other', nested(leaves), 1],
  ['three levels', nested(nested(leaves)), 1],
  ['converted values', [converted], 1 / 4],
  ['replaced words', [words], 1 / 2],
  ['both in other types', nested([converted, words]), 1 / 4],
])('%s: edits keep their meaning behind stand-ins', (_, kinds, share) => {
  const order = seededRandom(historySeed).shuffle(kinds)
  for (let run = 0; run < share * historyRuns; run += 1) {
    const kind = order[run % order.length] as Kind
    try {
      play(kind, historySeed + run)
    } catch (cause) {
      throw new Error(`${kind.name}, run ${run}: ${cause}`, { cause })
    }
  }
})
