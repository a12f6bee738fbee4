import { Doc, defineSchema, encodeBundle, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, it } from 'vitest'
import { localChange } from '../../src/local/pending-changes.ts'
import { repeatedIn } from '../../src/provisional/compare.ts'

const schema = defineSchema({ body: text() })
const load = (...parts: Uint8Array[]) => Doc.load(parts, { actor: newActor('ben'), schema, copies: true })
const typeIn = (doc: ReturnType<typeof load>) => doc.change(({ body }) => body.append('B')) ?? expect.fail()

it('recognises the edits of each tab that a new actor of their device has overtaken', () => {
  const base = typeIn(new Doc({ schema, actor: newActor('ben'), incarnation: 'one' }))
  const edits = [0, 1].map((order) => localChange(typeIn(load(base)), order, 'written'))
  const again = localChange(typeIn(load(base)), 2, 'written')
  const bundle = encodeBundle([again.bytes])
  const [shown, actors] = [load(base, ...edits.map(({ bytes }) => bytes)), new Set(edits.map(({ actor }) => actor))]
  for (const update of [bundle, load(base, bundle).snapshot()]) expect(repeatedIn(update, shown, edits)).toEqual(actors)
  expect(repeatedIn(edits[0]!.bytes, shown, edits)).toEqual(new Set())
  shown.apply(bundle)
  expect(repeatedIn(bundle, shown, [...edits, again])).toEqual(actors)
})
