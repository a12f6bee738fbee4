// Integration test: many random inputs.
/** Random histories of every type, nested in each other: undo is exact for one user, and respects a second one. */
import { historyRuns, historySeed, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { Doc, defineSchema, type JsonValue, list, type OrMap, orMap, type UndoManager } from '../../src/index.ts'
import { partsAt } from '../../src/internal.ts'
import { testActor } from '../fuzz/actors.ts'
import { bounded, type Editor, holders, type Kind, leaves } from './kinds.ts'
import { type IdPath, idPathsIn, placeOf } from './places.ts'

/** Tokens are characters from here on: even ones are Ann's, odd ones Bob's. */
const FIRST_TOKEN = 0x4e00
const FIRST_OF = { ann: 0, bob: 1, cem: 4000 }
type Name = keyof typeof FIRST_OF
const isBobs = (token: string): boolean => token.charCodeAt(0) % 2 === 1

type Places = readonly (readonly [IdPath, string])[]

class User {
  readonly #kind: Kind
  readonly #name: Name
  #epoch = 0
  #tokens = 0
  doc: Doc
  undo: UndoManager

  constructor(kind: Kind, name: Name) {
    this.#kind = kind
    this.#name = name
    this.doc = new Doc({ ...this.#options(), incarnation: 'first' })
    this.undo = this.doc.undoManager({ groupMs: 0 })
  }

  #options() {
    this.#epoch += 1
    const actor = testActor(
      this.#name,
      this.#kind === bounded ? 0 : this.#epoch,
      1_700_000_000_000 + this.#epoch * 10_000,
    )
    return { schema: defineSchema<Record<string, Kind['spec']>>({ value: this.#kind.spec }), actor }
  }

  /** Starts again from stored steps and, in turn, the log or a snapshot, as another actor. */
  restart(): void {
    const steps = JSON.parse(JSON.stringify(this.undo.steps())) as JsonValue
    const log = this.#epoch % 2 === 1 && this.doc.version().size > 0 ? partsAt(this.doc, this.doc.version()) : undefined
    this.doc = Doc.load(log ?? this.doc.snapshot(), this.#options())
    this.undo = this.doc.undoManager({ groupMs: 0, steps })
  }

  /** Makes one step: a change with one or two edits, or a gesture of several changes. Returns whether it wrote. */
  edit(seed: number): boolean {
    const token = (): string => {
      this.#tokens += 1
      return String.fromCharCode(FIRST_TOKEN + 2 * this.#tokens + FIRST_OF[this.#name])
    }
    const editor: Editor = { ...seededRandom(seed), token }
    const size = editor.below(8)
    const change = (edits: number): boolean =>
      this.doc.change(({ value }) => {
        for (let i = 0; i < edits; i += 1) this.#kind.edit(value, editor)
      }) !== undefined
    if (size > 0) return change(size === 1 ? 2 : 1)
    this.undo.beginStep()
    const written = Array.from({ length: 6 }, () => change(1))
    this.undo.endStep()
    return written.includes(true)
  }

  read(): string {
    return JSON.stringify(this.#kind.read(this.doc.root.value))
  }

  tokens(): Set<string> {
    return new Set(this.read().match(/[\u4e00-\u9fff]/g))
  }

  places(): Places {
    const root = this.doc.find([])
    return idPathsIn(root).map((path) => [path, placeOf(root, path)])
  }

  mustResolve(places: Places): void {
    for (const [path, place] of places) {
      const found = placeOf(this.doc.find([]), path)
      must(found === place, `${this.#name} finds ${path} at ${found}, not at ${place}`)
    }
  }

  stepCount(): number {
    return (this.undo.steps() as { done: JsonValue[] }).done.length
  }
}

type Play = (kind: Kind, seeds: readonly number[], log: string[]) => void

function must(holds: boolean, fault: string): void {
  if (!holds) throw new Error(fault)
}

const alone: Play = (kind, seeds, log) => {
  const ann = new User(kind, 'ann')
  const witness = new User(kind, 'bob')
  const states = [ann.read()]
  /** For each state, all ids that it has had. */
  const places: Places[] = []
  let at = 0
  for (const seed of seeds) {
    const action = seed % 20
    const version = ann.doc.version()
    if (action < 11) {
      // A change without an inverse, such as adding what a set has, is not a step.
      if (ann.edit(seed) && ann.stepCount() > at) {
        at += 1
        states.splice(at, states.length, ann.read())
        places.splice(at)
      }
    } else if (action < 16 && at > 0) {
      ann.undo.undo()
      at -= 1
    } else if (action < 19 && at < states.length - 1) {
      ann.undo.redo()
      at += 1
    }
    witness.doc.apply(ann.doc.changesSince(version) as Uint8Array)
    if (action === 19) for (const user of [ann, witness]) user.restart()
    log.push(`${nameOf(action)} ${ann.read()}`)
    must(ann.read() === states[at], `expected ${states[at]}`)
    // A step that changed nothing visible may leave nothing to redo, after which the stacks are not comparable.
    if (ann.stepCount() !== at || ann.undo.canRedo !== at < states.length - 1 || states[at] === states[at - 1]) break
    places[at] = [...(places[at] ?? []), ...ann.places()]
    for (const user of [ann, witness]) user.mustResolve(places[at] ?? [])
  }
  must(witness.read() === ann.read(), `another replica has ${witness.read()}`)
}

/** Ann edits what Bob and Cem have written. Undoing all of her steps gives that back. */
const backToStart: Play = (kind, [seed = 0, ...seeds], log) => {
  const [ann, bob, cem] = [new User(kind, 'ann'), new User(kind, 'bob'), new User(kind, 'cem')]
  for (const [i, each] of seeds.slice(0, 8).entries()) {
    const author = seed % 2 === 0 && i >= 4 ? cem : bob
    send(ann, author, log, 'sent')
    author.edit(each)
    send(author, ann, log, 'added')
  }
  const [start, places] = [ann.read(), ann.places()]
  for (const each of seeds.slice(8)) {
    const action = each % 20
    if (action < 11) ann.edit(each)
    else if (action < 16) ann.undo.undo()
    else if (action < 19) ann.undo.redo()
    else ann.restart()
    log.push(`${nameOf(action)} ${ann.read()}`)
  }
  while (ann.undo.canUndo) ann.undo.undo()
  must(ann.read() === start, `expected ${start}, got ${ann.read()}`)
  send(ann, bob, log, 'undone')
  for (const user of [ann, bob]) user.mustResolve(places)
}

const nameOf = (action: number): string =>
  action < 11 ? 'edit' : action < 16 ? 'undo' : action < 19 ? 'redo' : 'restart'

/** Leaves the value as it was, but what the edit replaced or deleted is now written by this user. */
function editAndUndo(user: User, seed: number): void {
  const [before, steps] = [user.read(), user.stepCount()]
  user.edit(seed)
  if (user.stepCount() > steps) user.undo.undo()
  must(user.read() === before, `his undo left ${user.read()}`)
}

const withBob: Play = (kind, seeds, log) => {
  const [ann, bob] = [new User(kind, 'ann'), new User(kind, 'bob')]
  /** What Ann's own edits removed or brought back, so that redo or undo may remove it. */
  const handledByAnn = new Set<string>()
  const removedByBob = new Set<string>()
  const seen = new Set<string>()
  for (const seed of seeds) {
    const action = seed % 20
    const [author, other] = action < 4 ? [bob, ann] : [ann, bob]
    const before = ann.tokens()
    if (action === 0) editAndUndo(bob, seed)
    else if (action < 11) author.edit(seed)
    else if (action < 16) ann.undo.undo()
    else if (action < 19) ann.undo.redo()
    else ann.restart()
    other.doc.apply(author.doc.changesSince(other.doc.version()) ?? author.doc.snapshot())
    log.push(`${author === bob ? 'bob' : nameOf(action)} ${ann.read()}`)
    must(ann.read() === bob.read(), `Bob has ${bob.read()}`)
    const after = ann.tokens()
    const gone = [...before].filter((token) => !after.has(token))
    const come = [...after].filter((token) => !before.has(token))
    if (action >= 11) {
      must(!gone.some((token) => isBobs(token) && !handledByAnn.has(token)), 'removed what Bob wrote')
      must(!come.some((token) => removedByBob.has(token)), 'revived what Bob removed')
    } else for (const token of come) removedByBob.delete(token)
    // Undo of `restore` may put a node back into the bin, which DESIGN.md lists as a gap.
    if (author === ann && action < 11 && come.some((token) => seen.has(token))) return
    for (const token of come) seen.add(token)
    if (author === bob) for (const token of gone) removedByBob.add(token)
    else if (action < 11) for (const token of [...gone, ...come]) handledByAnn.add(token)
  }
}

function send(author: User, other: User, log: string[], what: string): void {
  other.doc.apply(author.doc.changesSince(other.doc.version()) ?? author.doc.snapshot())
  log.push(`${what} ${author.read()}`)
}

/** Both users undo and redo, and receive each other's changes late. */
const apart: Play = (kind, seeds, log) => {
  const users = [new User(kind, 'ann'), new User(kind, 'bob')] as const
  for (const seed of [...seeds, 19, 39, 19]) {
    const [author, other] = seed % 40 < 20 ? users : ([users[1], users[0]] as const)
    const action = seed % 20
    if (action < 9) author.edit(seed)
    else if (action < 14) author.undo.undo()
    else if (action < 16) author.undo.redo()
    else send(author, other, log, 'sent')
  }
  must(users[0].read() === users[1].read(), `Bob has ${users[1].read()}`)
}

/**
 * Ann adds an item in one step. Whatever Bob does in it, deletions included, her undo leaves the item there. From the
 * value of a key that is not a record, she may take back her own part.
 */
const editedByBob: Play = (kind, [seed = 0, ...seeds], log) => {
  const [ann, bob] = [new User(kind, 'ann'), new User(kind, 'bob')]
  const token = (first = 0): string => String.fromCharCode(FIRST_TOKEN + 2 * log.push('token') + first)
  const editor: Editor = { ...seededRandom(seed), token }
  const itemsOf = (user: User) => user.doc.field('items', list(kind.spec))
  const valuesOf = (user: User) => user.doc.field('values', orMap(kind.spec))
  const isRecord = /^(struct|orMap|mixedMap|reordered|json)/.test(kind.name)
  const read = (): string => {
    const value = JSON.stringify(kind.read(valuesOf(ann).open('k')))
    const kept = isRecord ? value : (value.match(/[\u4e00-\u9fff]/g) ?? []).filter(isBobs)
    return JSON.stringify([itemsOf(ann).map(kind.read), valuesOf(ann).keys(), kept])
  }
  ann.doc.change(() => {
    for (const item of [itemsOf(ann).create(), valuesOf(ann).open('k')]) {
      for (let i = 0; i < 6; i += 1) kind.edit(item, editor)
    }
  })
  send(ann, bob, log, 'added')
  const edits = [itemsOf(bob).get(0), valuesOf(bob).open('k')].map((item, i) =>
    bob.doc.change(() => kind.edit(item, { ...seededRandom(seeds[i] ?? 0), token: () => token(1) })),
  )
  if (edits.includes(undefined)) return
  send(bob, ann, log, 'bob')
  const before = read()
  if (seed % 2 === 0) ann.restart()
  ann.undo.undo()
  must(read() === before, `expected ${before}, got ${read()}`)
}

/**
 * Ann, and in some histories Cem, delete the value of a key and undo that, while Bob edits it offline. All that he has
 * written shows afterwards, whether it arrives before, between or after their steps.
 */
const offline: Play = (kind, [seed = 0, ...seeds], log) => {
  const random = seededRandom(seed)
  const users = (['bob', 'ann', 'cem'] as const)
    .slice(0, 2 + random.below(2))
    .map((name) => new User(holding(kind), name))
  const [bob, ann] = users as [User, User]
  const valuesOf = (user: User) => user.doc.root.value as OrMap
  const token = (): string => String.fromCharCode(FIRST_TOKEN + 2 * log.push('token'))
  for (let i = 0; i < 6; i += 1) ann.doc.change(() => kind.edit(valuesOf(ann).open('k'), { ...random, token }))
  for (const user of users) send(ann, user, log, 'added')
  for (const each of seeds.slice(0, 3)) bob.edit(each)
  const written = [...bob.tokens()].filter(isBobs)
  const steps = [(user: User) => user.doc.change(() => valuesOf(user).remove('k')), (user: User) => user.undo.undo()]
  for (const step of steps) {
    for (const user of users.slice(1)) {
      if (random.below(4) === 0 && step !== steps[0]) send(bob, user, log, 'bob')
      // Also sets the clock of this user ahead of Bob's.
      user.restart()
      step(user)
    }
  }
  for (const author of users) for (const other of users) send(author, other, log, 'sent')
  for (const user of users) must(user.read() === ann.read(), `another replica has ${user.read()}`)
  // Redo keeps what Bob has edited, and undoing that must not hide it.
  if (random.below(2) === 0 && ann.undo.redo() !== undefined) ann.undo.undo()
  must(
    written.every((each) => ann.tokens().has(each)),
    `${ann.read()} lacks some of ${written}`,
  )
}

/** A type as the value of the key `k`. */
const holding = (kind: Kind): Kind => ({
  name: kind.name,
  spec: orMap(kind.spec),
  edit: (values, editor) => kind.edit((values as OrMap).open('k'), editor),
  read: (values) => kind.read((values as OrMap).open('k')),
})

/** What is wrong in a history, with its steps; undefined if nothing is. */
function faultOf(play: Play, kind: Kind, seeds: readonly number[]): string | undefined {
  const log: string[] = []
  try {
    play(kind, seeds, log)
    return undefined
  } catch (error) {
    return [kind.name, ...log, String(error)].join('\n')
  }
}

/** Leaves out steps as long as the history still fails. */
function shrunk(play: Play, kind: Kind, seeds: readonly number[]): readonly number[] {
  const shorter = seeds.map((_, i) => seeds.toSpliced(i, 1)).find((fewer) => faultOf(play, kind, fewer))
  return shorter === undefined ? seeds : shrunk(play, kind, shorter)
}

const nested = (inner: readonly Kind[]): Kind[] => holders.flatMap((holder) => inner.map(holder))
const groups = {
  'each type': [...leaves, bounded],
  'each type in each other': nested(leaves),
  'three levels': nested(nested(leaves)),
}

test.each(
  Object.entries(groups).flatMap(([name, kinds]) => [
    { name, kinds, play: alone, rule: 'undo and redo give back exactly the earlier and the later value, with its ids' },
    { name, kinds, play: backToStart, rule: 'undoing everything gives back what others had written' },
    { name, kinds, play: withBob, rule: 'undo neither removes nor revives what belongs to another user' },
    { name, kinds, play: apart, rule: 'replicas agree when edits arrive after an undo' },
    {
      name,
      kinds: kinds.filter((kind) => kind !== bounded),
      play: editedByBob,
      rule: 'undo keeps an item that another user has edited',
    },
    {
      name,
      // DESIGN.md lists these gaps: edits inside a deleted element of a list, and keys with values of several types.
      kinds: kinds.filter((kind) => kind !== bounded && !/list|json|mixedMap/.test(kind.name)),
      play: offline,
      rule: 'an offline edit survives the deletion of its key and the undo of that',
    },
  ]),
)('$name: $rule', ({ kinds, play }) => {
  const random = seededRandom(historySeed)
  const order = random.shuffle(kinds)
  const faults = new Map<string, string>()
  for (let run = 0; run < historyRuns / 4 && faults.size < 5; run += 1) {
    const kind = order[run % order.length] as Kind
    const seeds = Array.from({ length: 30 }, () => random.below(2 ** 30))
    if (faults.has(kind.name) || faultOf(play, kind, seeds) === undefined) continue
    faults.set(kind.name, faultOf(play, kind, shrunk(play, kind, seeds)) as string)
  }
  if (faults.size > 0) expect.fail([...faults.values()].join('\n\n'))
})
