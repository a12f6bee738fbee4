// Integration test: many random inputs.
/**
 * The engine with its short cuts and the engine without them: given the same histories, both write the same changes,
 * answer the same and hold the same bytes.
 */
import { historyRuns, historySeed, type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, test, vi } from 'vitest'

type Core = typeof import('../src/index.ts')

async function build(areTaken: boolean): Promise<Core> {
  vi.resetModules()
  vi.doMock('../src/fast-paths.ts', () => ({ FAST_PATHS: areTaken }))
  return import('../src/index.ts')
}

const fast = await build(true)
const slow = await build(false)

const NAMES = ['a', 'b', 'c']
const STEPS = 60

function schemaOf(core: Core) {
  const { defineSchema, json, list, lww, mvRegister, orMap, orSet, pnCounter, struct, text } = core
  return defineSchema({
    body: text(),
    items: list(),
    records: list(struct({ name: text(), done: lww() })),
    cells: orMap(lww()),
    drafts: orMap(text()),
    tags: orSet(),
    votes: pnCounter(),
    title: lww(),
    either: mvRegister(),
    data: json(),
  })
}

/** What a history led to, step by step. */
class Play {
  readonly seen: string[] = []
  readonly #core: Core
  readonly #random: SeededRandom
  readonly #schema: ReturnType<typeof schemaOf>
  readonly #docs: ReturnType<Play['open']>[]
  /** Changes that a replica has not been given, oldest first. */
  readonly #inbox: Uint8Array[][] = NAMES.map(() => [])
  /** All changes pass through one channel, as they do through a server. */
  readonly #writer: InstanceType<Core['ShortBundleWriter']>
  readonly #reader: InstanceType<Core['ShortBundleReader']>
  #ms = 1000

  constructor(core: Core, seed: number) {
    this.#core = core
    this.#writer = new core.ShortBundleWriter()
    this.#reader = new core.ShortBundleReader()
    this.#random = seededRandom(seed)
    this.#schema = schemaOf(core)
    this.#docs = NAMES.map((_, i) => this.open(i))
  }

  open(i: number, parts?: readonly Uint8Array[]) {
    const { actorId, Doc, HybridClock, replicaId } = this.#core
    const id = actorId(replicaId(NAMES[i] as string), new Uint8Array(12).fill(i + 1))
    const options = { schema: this.#schema, actor: { id, clock: new HybridClock(() => this.#ms) } }
    const doc = parts === undefined ? new Doc({ ...options, incarnation: 'first' }) : Doc.load(parts, options)
    // One of them has a subscriber, as patches have fast paths, too.
    if (i === 1) doc.subscribe(({ header, patches }) => this.seen.push(JSON.stringify([header, patches])))
    return doc
  }

  run(): this {
    for (let i = 0; i < STEPS; i += 1) {
      this.#ms += this.#random.below(3)
      this.#step(this.#random.below(NAMES.length), this.#random.below(12))
    }
    // In the end everybody has everything, in whatever order.
    for (const [i, doc] of this.#docs.entries()) {
      for (const other of this.#docs) doc.apply(other.changesSince(doc.version()) ?? other.snapshot())
      this.#note(i)
    }
    expect(new Set(this.#docs.map((doc) => hex(doc.snapshot()))).size).toBe(1)
    return this
  }

  #step(i: number, kind: number): void {
    const doc = this.#docs[i] as ReturnType<Play['open']>
    const inbox = this.#inbox[i] as Uint8Array[]
    if (kind < 7) this.#write(i)
    else if (kind === 7) doc.apply(this.#docs[this.#random.below(NAMES.length)]?.snapshot() ?? new Uint8Array(0))
    else if (kind === 8) this.#docs[i] = this.open(i, [doc.snapshot()])
    else if (kind === 9) doc.apply(this.#core.encodeBundle(inbox.splice(0)))
    else if (kind === 10) for (const change of this.#random.shuffle(inbox.splice(0))) doc.apply(change)
    else for (const change of inbox.splice(0)) doc.apply(change)
    this.#note(i)
  }

  #write(i: number): void {
    const edits = this.#random.below(5)
    if (edits === 0) this.#type(i)
    else {
      this.#change(i, (root) => {
        for (let left = edits; left > 0; left -= 1) this.#edit(root)
      })
    }
  }

  /** Text as people write it: a change per key, some of them taken back, and others may hear of each at once. */
  #type(i: number): void {
    const random = this.#random
    const { body } = (this.#docs[i] as ReturnType<Play['open']>).root
    // At the end or the start, as pairs are not cut.
    let at = random.below(2) * body.length
    for (let keys = 2 + random.below(8); keys > 0; keys -= 1) {
      const typed = random.below(5)
      if (typed > 0) this.#change(i, () => body.insert(at, typed === 1 ? 'é' : ('typed'[typed] ?? 't')))
      else if (at > 0 && body.toString().charCodeAt(at - 1) < 0x800) this.#change(i, () => body.delete(at - 1, 1))
      else continue
      at += typed > 0 ? 1 : -1
      const other = random.below(2 * NAMES.length)
      if (other < NAMES.length && other !== i) this.#hear(other)
    }
  }

  #hear(i: number): void {
    for (const change of (this.#inbox[i] as Uint8Array[]).splice(0)) {
      this.#docs[i]?.apply(this.#core.encodeBundle([change]))
    }
  }

  #change(i: number, mutate: (root: ReturnType<Play['open']>['root']) => void): void {
    const doc = this.#docs[i] as ReturnType<Play['open']>
    const bytes = doc.change(mutate, this.#random.below(8) === 0 ? { message: 'noted' } : undefined)
    this.seen.push(bytes === undefined ? '-' : hex(bytes))
    if (bytes === undefined) return
    expect(doc.checkOf(doc.actor.id)).toBe(this.#core.readChange(bytes).check)
    const short = this.#writer.write([bytes]).bytes
    this.seen.push(hex(short))
    expect(hex(this.#reader.read(short))).toBe(hex(this.#core.encodeBundle([bytes])))
    for (const [k, inbox] of this.#inbox.entries()) if (k !== i) inbox.push(bytes.slice())
  }

  #edit(root: ReturnType<Play['open']>['root']): void {
    const random = this.#random
    const key = 'klm'[random.below(3)] as string
    const word = ['x', 'word', 'ü\u{1f600}', 'a longer piece of text'][random.below(4)] as string
    switch (random.below(18)) {
      case 0:
      case 1:
        // Pairs are not cut.
        root.body.insert(random.below(2) === 0 ? 0 : root.body.length, word)
        break
      case 2:
        root.body.delete(0, random.below(2) === 0 ? root.body.length : 0)
        break
      case 3:
        root.items.insert(random.below(root.items.length + 1), word, random.below(100))
        break
      case 4:
        if (root.items.length > 1) root.items.move(random.below(root.items.length), random.below(root.items.length))
        break
      case 5:
        if (root.items.length > 0) root.items.delete(random.below(root.items.length), 1)
        break
      case 6:
        root.cells.setLww(key, word)
        break
      case 7:
        if (random.below(2) === 0) root.cells.remove(key)
        else root.drafts.remove(key)
        break
      case 8:
        root.drafts.open(key).insert(0, word)
        break
      case 9:
        root.tags.add(word)
        root.votes.increment(1 + random.below(5))
        break
      case 10:
        root.tags.remove(word)
        root.title.set(word)
        break
      case 11:
        root.tags.add(key)
        break
      case 12:
        root.tags.remove(key)
        break
      case 13:
        root.title.set(word)
        break
      case 14:
        root.either.set(random.below(9))
        break
      default:
        this.#nest(root.data, key, word)
    }
  }

  /** Values in maps and lists of each other. */
  #nest(data: ReturnType<Play['open']>['root']['data'], key: string, word: string): void {
    const random = this.#random
    const items = data.get(['items'])
    const length = Array.isArray(items) ? items.length : 0
    const kind = random.below(7)
    if (kind === 0 && typeof data.get([key]) !== 'string')
      data.set([key, word], { [key]: [word, {}], [word]: random.below(9) })
    else if (kind === 1) data.set([key], random.below(2) === 0 ? word : { [word]: null })
    else if (kind === 2) data.push(['items'], word, { [key]: word }, [])
    else if (kind === 3 && length > 1) data.move(['items'], random.below(length), random.below(length))
    else if (kind === 4 && length > 0) data.delete(['items', random.below(length)])
    else if (kind === 5) data.text(['notes', key]).insert(0, word)
    else data.delete([key])
  }

  #note(i: number): void {
    const doc = this.#docs[i] as ReturnType<Play['open']>
    this.seen.push(hex(doc.snapshot()), JSON.stringify(doc.toJSON()), doc.versionHash())
  }
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex')
}

test('have the same results as the general paths, byte for byte', () => {
  for (let run = 0; run < historyRuns / 4; run += 1) {
    const seed = historySeed + run
    expect({ seed, seen: new Play(slow, seed).run().seen }).toEqual({ seed, seen: new Play(fast, seed).run().seen })
  }
})

/** What a replica makes of a typed character with each byte of its payload damaged. */
function damagedTyping(core: Core): string[] {
  const play = new Play(core, 0)
  const author = play.open(0)
  const changes = [...'typed text'].map((unit) => author.change(({ body }) => body.append(unit)) as Uint8Array)
  const typed = changes.pop() as Uint8Array
  const outcomes: string[] = []
  for (let at = core.openChange(typed).payloadAt; at < typed.length; at += 1) {
    for (const byte of [0, 1, 2, 5, 8, 128]) {
      const doc = play.open(2, changes)
      try {
        doc.apply(typed.with(at, byte))
        outcomes.push(doc.root.body.toString(), doc.versionHash())
      } catch (error) {
        if (!(error instanceof core.CoreError)) throw error
        outcomes.push(error.code, hex(doc.snapshot()))
      }
    }
  }
  return outcomes
}

test('accept and refuse the same damaged characters as the general paths', () => {
  expect(damagedTyping(fast)).toEqual(damagedTyping(slow))
})
