/** A `plainMap` field behaves as an `orMap` does for plain values. */
import { seededRandom } from '@joinery/testing'
import { expect, it } from 'vitest'
import { actorId, defineSchema, HybridClock, orMap, type Patch, replicaId, SchemaDoc, text } from '../../src/index.ts'
import { type PlainValues, plainMap, wholeParts } from '../../src/internal.ts'
import type { Spec } from '../../src/kernel/spec.ts'
import { concurrentTools } from '../../src/repeat/concurrent.ts'
import { RepeatedSeries } from '../../src/repeat/series.ts'
import { RepeatedEdits } from '../../src/repeat.ts'
import { keepFormat1 } from '../migrations/format-1.ts'

const KEYS = ['a', 'b', 'c', '10', '9']
const actorOf = (name: string) => ({
  id: actorId(replicaId(name), new Uint8Array(12)),
  clock: new HybridClock(() => 1),
})
const start = (map: Spec<PlainValues>, name: string) =>
  new SchemaDoc({ schema: defineSchema({ map }), actor: actorOf(name), incarnation: 'i', keepUnknownTypes: true })

/** Returns everything that three replicas produce in a random history. */
function historyOf(spec: Spec<PlainValues>, seed: number): unknown[] {
  const random = seededRandom(seed)
  const pick = <T>(all: readonly T[]): T => all[random.below(all.length)] as T
  const docs = ['x', 'y', 'z'].map((name) => start(spec, name))
  const trace: unknown[] = []
  const changes: Uint8Array[] = []
  for (const doc of docs) doc.subscribe(({ patches }) => trace.push(patches satisfies readonly Patch[]))
  const edit = ({ map }: { map: PlainValues }): void => {
    for (let left = random.below(3); left >= 0; left -= 1) {
      if (random.below(3) === 0) trace.push(map.remove(pick(KEYS)))
      else map.setLww(pick(KEYS), pick([true, null, 'text', [seed], random.below(9)]))
    }
  }
  for (let step = 0; step < 40; step += 1) {
    const [doc, action] = [pick(docs), random.below(8)]
    if (action < 4) changes.push(...[doc.change(edit) ?? []].flat())
    else if (action === 4) doc.apply(pick(docs).snapshot())
    else if (action === 5) expect(() => doc.change((root) => [edit(root), expect.fail()])).toThrow()
    else if (changes.length > 0) doc.apply(pick(changes))
    trace.push(doc.toJSON(), doc.snapshot())
  }
  return [...trace, changes, repeatedWithoutFirst(spec, docs[0] as (typeof docs)[number], edit)]
}

/** Makes two edits, and repeats the second one on a copy that lacks the first. */
function repeatedWithoutFirst(
  spec: Spec<PlainValues>,
  source: ReturnType<typeof start>,
  edit: (root: { map: PlainValues }) => void,
): unknown {
  const base = source.snapshot()
  const load = (name = 'past') => start(spec, name).resume(base)
  const [doc, target] = [load('author'), load('target')]
  const [first, second] = [doc.change(edit), doc.change(edit)]
  const again = new RepeatedEdits()
  const series = new RepeatedSeries({ load, tools: concurrentTools(doc), again, target })
  if (first) series.pass(first)
  if (second) series.repeat({ bytes: second })
  series.flush()
  return [series.changes, series.incomplete, target.snapshot()]
}

it('has the same changes, snapshots, patches and repeated edits', () => {
  for (let seed = 1; seed <= 60; seed += 1) expect(historyOf(plainMap(), seed)).toEqual(historyOf(orMap(), seed))
})

it.each([1, 2] as const)('keeps containers as unknown types in format %i', (format) => {
  if (format === 1) keepFormat1()
  const schema = defineSchema({ map: orMap(text()) })
  const full = new SchemaDoc({ schema, actor: actorOf('x'), incarnation: 'i' })
  const plain = start(plainMap(), 'y')
  full.subscribe(({ bytes }) => bytes && plain.apply(bytes))
  full.change(({ map }) => map.set('gone', 'one').set('kept', 'two').setLww('plain', 3))
  full.change(({ map }) => map.remove('gone'))
  plain.apply(full.snapshot())
  expect(plain.toJSON()).toEqual({ map: { plain: 3 } })
  expect(() => plain.snapshot()).toThrow(expect.objectContaining({ code: 'CORE_FORMAT_UNSUPPORTED' }))
  expect(SchemaDoc.load(wholeParts(plain), { schema, actor: actorOf('z') }).toJSON()).toEqual(full.toJSON())
})
