/** Edits that were made on one seed, put on a document that began with another: for every type, and random seeds. */

import { Doc, defineSeed, type FieldSpecs, type LwwRegister, type Seed } from '@joinery/core'
import { expect, test } from 'vitest'
import { kinds, randomEdits, schemaOf } from '../../core/test/document/seeded-kinds.ts'
import { testActor } from '../../core/test/fuzz/actors.ts'
import type { LocalCopy } from '../src/local/local-copy.ts'
import { localChange } from '../src/local/pending-changes.ts'
import { StashedEdits } from '../src/refusals/stashed-edits.ts'
import { seeds } from '../src/seeds/seeds.ts'

const RUNS = 4

const tokensOf = (doc: Doc): string[] => (JSON.stringify(doc.toJSON()).match(/[\u4e00-\u9fff]/g) ?? []).sort()
/** Of the author 2 of `randomEdits`. */
const isEdit = (token: string): boolean => token.charCodeAt(0) >= 0x4e00 + 2000

test.each(kinds)('$name: a second seed is added only if an edit needs it, and no edit is lost', (kind) => {
  const schema = schemaOf(kind)
  const load = (parts: readonly Uint8Array[], actor = testActor('reader')): Doc => Doc.load(parts, { schema, actor })
  const seedOf = (release: number, run: number, edits: number): Seed =>
    defineSeed(schema, (root) => {
      ;(root.release as LwwRegister).set(release)
      randomEdits(kind, run, 0, edits)(root)
    })
  for (let run = 0; run < RUNS; run += 1) {
    const [seed, other] = [seedOf(1, run, 6), seedOf(2, run, 6 + (run % 3))]
    const server = load([other.change('here')], testActor('ben'))
    server.change(randomEdits(kind, run, 1, run % 2))
    const base = [server.snapshot()]
    const doc = load([seed.change('here')], testActor('ann'))
    const edit = doc.change(randomEdits(kind, run, 2, 1 + (run % 2)))
    if (edit === undefined) continue
    const pending = [seed.change('here'), edit].map((bytes, i) => localChange(bytes, i, 'made'))
    const copy = {
      schema,
      seed,
      state: { doc, pending },
      load,
      drawActor: () => testActor('scratch'),
    } as unknown as LocalCopy<FieldSpecs>
    const moved = seeds.reseed?.(copy, new StashedEdits(copy), server, base, pending) ?? expect.fail()
    const sent = moved.pending.map(({ bytes }) => bytes)
    const [merged, both] = [load([...base, ...sent]), load([...base, seed.change('here'), edit])]
    expect(merged.missing(), `run ${run}`).toEqual([])
    expect(load([merged.snapshot()]).toJSON(), `run ${run}`).toEqual(merged.toJSON())
    if (sent.length === 1) continue
    expect(tokensOf(merged), `run ${run}`).toEqual(expect.arrayContaining(tokensOf(both).filter(isEdit)))
    // Edits of these never need the seed's content.
    if (['lww', 'mvRegister', 'pnCounter'].includes(kind.name)) expect(merged.toJSON().release).toBe(2)
  }
})
