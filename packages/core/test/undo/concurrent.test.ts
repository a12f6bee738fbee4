/** Undo beside what other users do to the same value, with two and three replicas. */
import { historyRuns, historySeed, type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import {
  Doc,
  defineSchema,
  HybridClock,
  type JsonValue,
  list,
  lww,
  orMap,
  restampChanges,
  struct,
  tree,
  type UndoManager,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const shape = struct({ x: lww<number>() })
const schema = defineSchema({
  map: orMap(shape),
  tree: tree(shape),
  plain: orMap(lww<number>()),
  list: list(shape),
  x: lww<number>(),
})

/** All users read one clock, so edits are as late as they are made. */
let wallMs = 1_700_000_000_000
const tick = (): number => ++wallMs

class User {
  readonly #name: string
  #epoch = 0
  doc: Doc<typeof schema.fields>
  undo: UndoManager

  constructor(name: string) {
    this.#name = name
    this.doc = new Doc({ ...this.#options(), incarnation: 'first' })
    this.undo = this.doc.undoManager({ groupMs: 0 })
  }

  #options() {
    this.#epoch += 1
    return { schema, actor: { ...testActor(this.#name, this.#epoch), clock: new HybridClock(tick) } }
  }

  restart(): void {
    const steps = JSON.parse(JSON.stringify(this.undo.steps())) as JsonValue
    this.doc = Doc.load(this.doc.snapshot(), this.#options())
    this.undo = this.doc.undoManager({ groupMs: 0, steps })
  }

  receive({ doc }: User): void {
    this.doc.apply(doc.changesSince(this.doc.version()) ?? doc.snapshot())
  }

  /** Three registers below keys, and two that keep only their winner. */
  get registers() {
    const { map, tree, plain, list, x } = this.doc.root
    return [map.open('A').x, tree.get('A')?.x, plain.open('A'), list.get(0)?.x, x]
  }

  get values(): unknown[] {
    return this.registers.map((register) => register?.value)
  }

  set(x: number): void {
    this.doc.change(() => this.registers.map((register) => register?.set(x)))
  }

  /** Makes one step: a write, or a drag. */
  drag(random: SeededRandom, to: number): void {
    this.undo.beginStep()
    for (let left = random.below(3); left >= 0; left -= 1) this.set(to + left)
    this.undo.endStep()
  }
}

function sync(users: readonly User[]): void {
  for (const author of users) for (const other of users) other.receive(author)
}

/** Plays seeded histories in which Ann, Ben and sometimes Cem begin with a shape at 0. */
function histories(play: (users: [User, User, ...User[]], random: SeededRandom) => void): void {
  const random = seededRandom(historySeed)
  for (let run = 0; run < historyRuns / 8; run += 1) {
    const users = random
      .shuffle(['ann', 'ben', 'zoe'])
      .slice(0, 2 + (run % 2))
      .map((name) => new User(name))
    const author = users[random.below(users.length)] as User
    author.doc.change(({ list, tree }) => [list.create(), tree.create({}, { id: 'A' })])
    author.set(0)
    author.undo.clear()
    sync(users)
    play(users as [User, User], random)
  }
}

test('after a user has undone all of their writes, the latest concurrent write of another shows', () =>
  histories((users, random) => {
    const [ann, ...others] = users
    let latest = 0
    /** Whether a write of Ann's came after the latest of the others. */
    let isHidden = false
    for (const [i, author] of random.shuffle([...users, ann, ...others.slice(random.below(2))]).entries()) {
      author.drag(random, 10 * (i + 1))
      isHidden = author === ann
      if (!isHidden) latest = 10 * (i + 1)
    }
    if (random.below(2) === 0) for (const other of random.shuffle(others)) ann.receive(other)
    while (ann.undo.canUndo) {
      if (random.below(3) === 0) ann.restart()
      ann.undo.undo()
    }
    sync(users)
    // The guide lists this limit: a register that keeps only its winner cannot give way to an earlier write.
    const kept = isHidden ? 0 : latest
    for (const user of users) expect(user.values).toEqual([latest, latest, latest, kept, kept])
  }))

test('a value that undo restores beside concurrent writes keeps its rank among them', () =>
  histories((users, random) => {
    const [ann, ...others] = users
    for (const other of others) other.drag(random, 10)
    ann.drag(random, 20)
    const isOverwritten = random.below(2) === 0
    if (isOverwritten) others[0].drag(random, 30)
    ann.drag(random, 40)
    ann.undo.undo()
    sync(users)
    for (const user of users) expect(user.values.slice(0, 3)).toEqual(Array(3).fill(isOverwritten ? 30 : 20))
  }))

test('users who move in turn can undo their moves in reverse order', () =>
  histories((users, random) => {
    const [ann] = users
    const ids = ['A', 'B', 'C', 'D']
    ann.doc.change(({ list, tree }) =>
      ids.slice(1).map((id, i) => [list.create({ x: i + 1 }), tree.create({}, { id })]),
    )
    ann.undo.clear()
    const move = ({ list, tree }: User['doc']['root']): void => {
      const [id, other] = random.shuffle(ids) as [string, string]
      const from = random.below(4)
      list.move(from, (from + 1 + random.below(3)) % 4)
      const isBelow = tree.pathTo(other).some((node) => node.id === id)
      tree.move(id, isBelow ? {} : random.below(3) === 0 ? { parent: other } : { before: other })
    }
    const steps: (readonly [User, before: JsonValue])[] = []
    for (let left = 12; left > 0 || steps.length > 0; left -= 1) {
      sync(users)
      const step = left <= 0 || random.below(5) < 2 ? steps.pop() : undefined
      const user = step?.[0] ?? (users[random.below(users.length)] as User)
      if (random.below(8) === 0) user.restart()
      if (step === undefined) {
        steps.push([user, user.doc.toJSON()])
        user.undo.beginStep()
        for (let moves = 1 + random.below(2); moves > 0; moves -= 1) user.doc.change(move)
      } else {
        user.undo.undo()
        expect(user.doc.toJSON()).toEqual(step[1])
      }
    }
  }))

test('undo leaves a node that another user has moved to the next slot, below another parent', () =>
  histories((users) => {
    const [ann, ben] = users
    ann.doc.change(({ tree }) => ['B', 'C'].map((id) => tree.create({}, { id })))
    ann.doc.change(({ tree }) => tree.move('A', 'B'))
    sync(users)
    ben.doc.change(({ tree }) => tree.move('A', 'C'))
    sync(users)
    ann.undo.undo()
    expect(ann.doc.root.tree.parent('A')?.id).toBe('C')
  }))

test('undo does not repeat the time of a change that may be restamped', () => {
  const aheadMs = 86_400_000
  const doc = new Doc({ schema, incarnation: 'first', actor: testActor('ann', 0, wallMs + aheadMs) })
  const undo = doc.undoManager({ groupMs: 0, isProvisional: () => true })
  const changes = [
    doc.change(({ list }) => list.create()),
    ...[1, 2].map((x) => doc.change((root) => [root.map.open('A').x.set(x), root.list.get(0)?.x.set(x)])),
    undo.undo(),
  ] as Uint8Array[]
  const server = new User('server').doc
  for (const change of restampChanges(changes, { timeMicros: (time) => time - aheadMs * 1000 })) {
    server.apply(change, { timeMaxMicros: (wallMs + 60_000) * 1000 })
  }
  expect(server.toJSON()).toEqual({ map: { A: { x: 1 } }, list: [{ x: 1 }] })
})
