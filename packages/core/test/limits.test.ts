import { describe, expect, it } from 'vitest'
import { ActorTable } from '../src/causality/actor.ts'
import {
  type ActorId,
  allTypes,
  Doc,
  defineSeed,
  encodeBundle,
  HybridClock,
  LwwRegister,
  limits,
  normalizeJson,
  OrMap,
  readChange,
  replicaId,
  ShortBundleWriter,
  specOf,
  Text,
  Tree,
  VersionVector,
} from '../src/index.ts'
import { Site } from '../src/kernel/site.ts'
import { testActor } from './fuzz/actors.ts'
import { INCARNATION, openDoc, schema } from './fuzz/documents.ts'
import { refusal } from './fuzz/harness.ts'
import { limitNames, limitRows, readSource, referencePage, sources } from './source-tables.ts'

/** Replaces its log at the very end of the range that replicas spread over. */
const LATEST = '3'

function code(attempt: () => unknown): string | undefined {
  return refusal(attempt)?.code
}

describe('docs/reference/limits.md', () => {
  const paths = sources('limits.ts')

  it.each(paths)('has every limit of %s', (path) => {
    const source = readSource(path)
    const listed = limitRows(source).map((row) => /`(\w+)`/.exec(row)![1])
    expect(listed.toSorted()).toEqual(limitNames(source).toSorted())
  })

  it('agrees with the sources (JOINERY_UPDATE_DOCS=1 writes it)', () => {
    const head = ['| Limit | Unit | Default | Reason |', '|---|---|---|---|']
    const { found, expected } = referencePage(
      'limits.md',
      paths.map((path) => [path, [...head, ...limitRows(readSource(path))]]),
    )
    expect(found).toBe(expected)
  })

  it('has every limit of core', () => {
    const rows = limitRows(readSource('packages/core/src/limits.ts'))
    expect(rows.map((row) => /`(\w+)`/.exec(row)![1]).toSorted()).toEqual(Object.keys(limits).toSorted())
  })
})

/** At its value, and one beyond. */
const cases: Readonly<Record<keyof typeof limits, () => void>> = {
  replicaIdBytesMax() {
    expect(code(() => replicaId('x'.repeat(limits.replicaIdBytesMax)))).toBeUndefined()
    expect(code(() => replicaId('x'.repeat(limits.replicaIdBytesMax + 1)))).toBe('CORE_ID_INVALID')
  },
  dotCounterMax() {
    const site = new Site(testActor('a'), true)
    site.last = limits.dotCounterMax - 3
    expect(site.dots(2)).toBe(limits.dotCounterMax - 2)
    expect(code(() => site.dots(2))).toBe('CORE_LIMIT_EXCEEDED')
    expect(site.dot()).toBe(limits.dotCounterMax)
    expect(code(() => site.dot())).toBe('CORE_LIMIT_EXCEEDED')
  },
  actorsMax() {
    const table = new ActorTable()
    for (let i = 0; i < limits.actorsMax; i += 1) table.intern(`${i}` as ActorId)
    expect(code(() => table.intern('one more' as ActorId))).toBe('CORE_LIMIT_EXCEEDED')
    expect(table.intern('7' as ActorId)).toBe(7)
  },
  jsonDepthMax() {
    const nested = (depth: number): unknown => (depth === 0 ? 0 : [nested(depth - 1)])
    expect(code(() => normalizeJson(nested(limits.jsonDepthMax)))).toBeUndefined()
    expect(code(() => normalizeJson(nested(limits.jsonDepthMax + 1)))).toBe('CORE_VALUE_INVALID')
  },
  containerDepthMax() {
    const map = (depth: number): OrMap => {
      const root = new OrMap(testActor('a'), undefined, allTypes)
      let at: OrMap = root
      for (let i = 0; i < depth; i += 1) at = at.open('k', specOf<OrMap>('ormap'))
      at.open('leaf', specOf<OrMap>('ormap'))
      return root
    }
    expect(code(() => map(limits.containerDepthMax - 1))).toBeUndefined()
    expect(code(() => map(limits.containerDepthMax))).toBe('CORE_LIMIT_EXCEEDED')
  },
  treeDepthMax() {
    const pages = new Tree(testActor('a'))
    let parent: string | undefined
    const add = (): unknown => pages.create(undefined, { id: `${pages.size}`, parent })
    for (let i = 0; i < limits.treeDepthMax; i += 1) {
      add()
      parent = `${i}`
    }
    expect(code(add)).toBe('CORE_LIMIT_EXCEEDED')
  },
  treeLevelsMax() {
    const pages = new Tree(testActor('a'))
    for (const name of ['a', 'b', 'c']) {
      for (let i = 1; i <= (name === 'c' ? 2 : limits.treeDepthMax); i += 1) {
        pages.create(undefined, { id: `${name}${i}`, parent: i === 1 ? undefined : `${name}${i - 1}` })
      }
    }
    pages.move('a1', { parent: `b${limits.treeDepthMax - 1}` })
    pages.move('b1', { parent: 'c1' })
    expect(pages.pathTo(`a${limits.treeDepthMax}`).length).toBe(limits.treeLevelsMax)
    pages.move('b1', { parent: 'c2' })
    expect(pages.pathTo(`a${limits.treeDepthMax}`).length).toBe(limits.treeLevelsMax + 1)
    // The last two nodes are siblings, so the nesting ends one level earlier than the tree.
    const closing = /(]})+]$/.exec(JSON.stringify(pages.toJSON()))?.[0] ?? ''
    expect(closing.match(/}/g)).toHaveLength(limits.treeLevelsMax)
  },
  valueBytesMax() {
    const value = (bytes: number): string => 'x'.repeat(bytes)
    expect(code(() => normalizeJson(value(limits.valueBytesMax)))).toBeUndefined()
    expect(code(() => normalizeJson(value(limits.valueBytesMax + 1)))).toBe('CORE_LIMIT_EXCEEDED')
    // Inside an array: its head, and of each string a kind and a length of three bytes.
    const pair = (bytes: number): string[] => ['x'.repeat(500_000), 'x'.repeat(bytes - 500_000 - 2 - 8)]
    const register = new LwwRegister<string[]>(testActor('a'))
    register.set(pair(limits.valueBytesMax))
    expect(code(() => register.set(pair(limits.valueBytesMax + 1)))).toBe('CORE_LIMIT_EXCEEDED')
    expect(LwwRegister.decode<string[]>(register.encode(), testActor('b')).value).toEqual(pair(limits.valueBytesMax))
  },
  keyBytesMax() {
    const map = new OrMap(testActor('a'))
    map.setLww('k'.repeat(limits.keyBytesMax), 1)
    expect(code(() => map.setLww('k'.repeat(limits.keyBytesMax + 1), 1))).toBe('CORE_LIMIT_EXCEEDED')
    expect(code(() => map.setLww('ä'.repeat(limits.keyBytesMax / 2), 1))).toBeUndefined()
    expect(code(() => map.setLww(`x${'ä'.repeat(limits.keyBytesMax / 2)}`, 1))).toBe('CORE_LIMIT_EXCEEDED')
  },
  changeBytesMax() {
    const write = (length: number): Uint8Array =>
      openDoc('a').change((root) => root.notes.insert(0, 'x'.repeat(length)))!
    const overhead = write(limits.changeBytesMax - 1000).length - (limits.changeBytesMax - 1000)
    const largest = write(limits.changeBytesMax - overhead)
    expect(largest.length).toBe(limits.changeBytesMax)
    expect(openDoc('b').apply(largest).changed).toBe(true)
    expect(code(() => write(limits.changeBytesMax - overhead + 1))).toBe('CORE_LIMIT_EXCEEDED')
    const longer = new Uint8Array(limits.changeBytesMax + 1)
    longer.set(largest)
    expect(code(() => readChange(longer))).toBe('CORE_DECODE_INVALID')
  },
  undoStepsMax() {
    const doc = openDoc('a')
    const undo = doc.undoManager({ groupMs: 0 })
    for (let i = 0; i <= limits.undoStepsMax; i += 1) doc.change((root) => root.notes.insert(0, 'x'))
    let steps = 0
    for (; undo.canUndo; steps += 1) undo.undo()
    expect([steps, doc.root.notes.toString()]).toEqual([limits.undoStepsMax, 'x'])
  },
  undoStepIdleMsMax() {
    const isOpenAfter = (pauseMs: number): boolean => {
      let nowMs = 1
      const actor = { ...testActor('a'), clock: new HybridClock(() => nowMs) }
      const doc = new Doc({ schema, actor, incarnation: INCARNATION })
      doc.undoManager().beginStep()
      doc.change((root) => root.hits.increment())
      nowMs += pauseMs
      return doc.undoManager().isStepOpen
    }
    expect([isOpenAfter(limits.undoStepIdleMsMax), isOpenAfter(limits.undoStepIdleMsMax + 1)]).toEqual([true, false])
  },
  noteBytesMax() {
    const write = (message: string): unknown => openDoc('a').change((root) => root.hits.increment(), { message })
    expect(code(() => write('m'.repeat(limits.noteBytesMax)))).toBeUndefined()
    expect(code(() => write('m'.repeat(limits.noteBytesMax + 1)))).toBe('CORE_LIMIT_EXCEEDED')
  },
  seedBytesMax() {
    const define = (length: number): unknown => defineSeed(schema, (root) => root.notes.insert(0, 'x'.repeat(length)))
    expect(code(() => define(limits.seedBytesMax - 100))).toBeUndefined()
    expect(code(() => define(limits.seedBytesMax))).toBe('CORE_LIMIT_EXCEEDED')
  },
  incarnationBytesMax() {
    const open = (incarnation: string): unknown => new Doc({ schema, actor: testActor('a'), incarnation })
    expect(code(() => open('i'.repeat(limits.incarnationBytesMax)))).toBeUndefined()
    expect(code(() => open('i'.repeat(limits.incarnationBytesMax + 1)))).toBe('CORE_ID_INVALID')
  },
  bufferedChangesMax() {
    const writer = openDoc('a')
    const changes = Array.from({ length: limits.bufferedChangesMax + 2 }, () =>
      writer.change((root) => root.hits.increment()),
    ) as Uint8Array[]
    const reader = openDoc('b')
    expect(reader.apply(encodeBundle(changes.slice(1, -1))).waiting).toBe(limits.bufferedChangesMax)
    expect(code(() => reader.apply(changes.at(-1)!))).toBe('CORE_BUFFER_FULL')
    expect(reader.apply(changes[0]!).waiting, 'what was kept is applied').toBe(0)
    expect(reader.apply(changes.at(-1)!).changed).toBe(true)
    const fresh = openDoc('c')
    expect(code(() => fresh.apply(encodeBundle(changes.slice(1))))).toBe('CORE_BUFFER_FULL')
    expect(fresh.missing(), 'and a bundle that does not fit leaves nothing').toEqual([])
  },
  bufferedBytesMax() {
    const writer = openDoc('a')
    writer.change((root) => root.hits.increment())
    const half = limits.bufferedBytesMax / 2
    const first = writer.change((root) => root.notes.insert(0, 'x'.repeat(half)))!
    const room = limits.bufferedBytesMax - first.length
    const write = (length: number): Uint8Array => {
      const copy = Doc.load(writer.snapshot(), { schema, actor: testActor('c') })
      return copy.change((root) => root.notes.insert(0, 'x'.repeat(length)))!
    }
    const overhead = write(room - 1000).length - (room - 1000)
    for (const [extra, expected] of [
      [0, undefined],
      [1, 'CORE_BUFFER_FULL'],
    ] as const) {
      const reader = openDoc('b')
      reader.apply(first)
      expect(code(() => reader.apply(write(room - overhead + extra)))).toBe(expected)
    }
  },
  logBytesMax() {
    const writer = new Doc({ schema, incarnation: INCARNATION, actor: testActor(LATEST), history: true })
    const size = limits.logBytesMax / 8
    for (let i = 0; i < 7; i += 1) {
      writer.change((root) => root.notes.insert(0, 'x'.repeat(size)))
      writer.change((root) => root.notes.delete(0, size))
    }
    expect(writer.changesSince(new VersionVector())).toBeDefined()
    writer.change((root) => root.notes.insert(0, 'x'.repeat(size)))
    expect(writer.changesSince(new VersionVector()), 'folded into a snapshot').toBeUndefined()
    const reader = openDoc('b')
    reader.apply(writer.snapshot())
    expect(reader.versionHash()).toBe(writer.versionHash())
  },
  recentLogBytesMax() {
    const part = limits.recentLogBytesMax / 4
    // Memory for a change besides its bytes.
    const entry = 20
    // Whatever a change adds to its text, one of these makes the log exactly as long as it may be, and one a byte
    // longer.
    const seen = new Set<number>()
    for (let last = part - 480; last < part - 330; last += 1) {
      const writer = openDoc(LATEST)
      const lengths = [part, part, part, last].map(
        (length) => writer.change((root) => root.notes.insert(0, 'x'.repeat(length)))?.length as number,
      )
      const over = lengths.reduce((sum, length) => sum + length + entry, 0) - limits.recentLogBytesMax
      seen.add(over)
      expect(writer.changesSince(new VersionVector()) === undefined, `${over} bytes over`).toBe(over > 0)
    }
    expect([seen.has(0), seen.has(1)]).toEqual([true, true])
    // The others spread over the last quarter of the limit.
    const folds = ['a', 'h', 'o', 'v'].map((name) => {
      const writer = openDoc(name)
      for (let changes = 1; ; changes += 1) {
        writer.change((root) => root.notes.insert(0, 'x'.repeat(8_000)))
        if (writer.changesSince(new VersionVector()) === undefined) return (changes * 8_120) / limits.recentLogBytesMax
      }
    })
    expect(new Set(folds).size).toBe(folds.length)
    for (const fold of folds) expect(fold).toBeGreaterThan(0.75)
    for (const fold of folds) expect(fold).toBeLessThan(1.01)
    // Eight times the text that is there, where that is more.
    const writer = openDoc(LATEST)
    for (let i = 0; i < 5; i += 1) writer.change((root) => root.notes.insert(0, 'x'.repeat(part)))
    const folded = writer.version()
    for (let i = 0; i < 8; i += 1) writer.change((root) => root.notes.insert(0, 'x'.repeat(part)))
    expect(writer.changesSince(folded)).toBeDefined()
  },
  shortBundleBytesMax() {
    const changeOf = (length: number) =>
      openDoc('a').change((root) => root.notes.insert(0, 'x'.repeat(length))) as Uint8Array
    const isShort = (length: number) => new ShortBundleWriter().write([changeOf(length)], 1).bytes[0] === 0x16
    // What a bundle adds to its change counts with its largest size, 8 bytes for each of the two.
    const length = limits.shortBundleBytesMax - 16
    const largest = length - (changeOf(length).length - length)
    expect([isShort(largest), isShort(largest + 1)]).toEqual([true, false])
  },
  undoCopiesMax() {
    const open = (size: number) => {
      const { id } = testActor('x')
      const copies = Array.from({ length: size }, (_, i) => [`${2 * i + 1}@${id}`, `${3 * i + 9}@${id}`, 1])
      const joint = copies.map(([element]) => ['list', 5, element as string, 4])
      openDoc('a').undoManager({ steps: { format: 2, done: [], undone: [], copies, joint: [], actors: [] } })
      openDoc('a').undoManager({ steps: { format: 2, done: [], undone: [], copies: [], joint, actors: [] } })
    }
    expect(code(() => open(limits.undoCopiesMax))).toBeUndefined()
    expect(code(() => open(limits.undoCopiesMax + 1))).toBe('CORE_VALUE_INVALID')
  },
  timeMicrosMax() {
    const write = (timeMicros: number): unknown => openDoc('a').change((root) => root.hits.increment(), { timeMicros })
    expect(code(() => write(limits.timeMicrosMax))).toBeUndefined()
    expect(code(() => write(limits.timeMicrosMax + 1))).toBe('CORE_VALUE_INVALID')
  },
  clockDriftMsMax() {
    const clock = new HybridClock(() => 0)
    expect(clock.believes(limits.clockDriftMsMax * 1000)).toBe(true)
    expect(clock.believes(limits.clockDriftMsMax * 1000 + 1)).toBe(false)
  },
}

describe('limits of core, at their value and one beyond', () => {
  it.each(Object.keys(limits) as (keyof typeof limits)[])('%s', (name) => {
    cases[name]()
  })

  it('a join never fails because of the size of its result', () => {
    const half = 'x'.repeat(limits.changeBytesMax / 2)
    const texts = ['a', 'b', 'c'].map((name) => new Text(testActor(name)))
    for (const text of texts) text.insert(0, half)
    for (const text of texts.slice(1)) texts[0]!.join(text.takeDelta())
    expect(texts[0]!.length).toBe(half.length * 3)
    expect(INCARNATION.length).toBeLessThanOrEqual(limits.incarnationBytesMax)
  })
})
