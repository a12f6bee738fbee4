/** Random edits of every type, repeated on another seed. */
import { describe, expect, test } from 'vitest'
import type { Doc, LwwRegister } from '../../src/index.ts'
import { kinds, randomEdits, schemaOf } from '../document/seeded-kinds.ts'
import { reseeded } from './support.ts'

const RUNS = Array.from({ length: process.env.JOINERY_SOAK ? 40 : 3 }, (_, run) => run)
const [SEED, OTHER, OWN] = [0, 1, 2]

/** A repetition does not tell a field that was emptied from one that was never written. */
const contentOf = (doc: Doc): string =>
  JSON.stringify({ value: doc.toJSON().value }, (_, value) =>
    value === false || value?.length === 0 ? undefined : value,
  )
const tokensOf = (doc: Doc, author: number): string[] =>
  [...contentOf(doc)].filter((token) => Math.floor((token.charCodeAt(0) - 0x4e00) / 1000) === author).sort()

describe.each(kinds)('$name', (kind) => {
  const schema = schemaOf(kind)
  /** Each write of `release` shifts the ids of all that follows. */
  const seedOf = (release: number, run: number, count: number) => (root: object) => {
    for (let i = 0; i < release; i += 1) (root as { release: LwwRegister }).release.set(i)
    randomEdits(kind, run, SEED, count)(root)
  }

  test('with the same content under other ids, the result is what the author saw', () => {
    for (const run of RUNS) {
      const edits = [randomEdits(kind, run, OWN, 2), randomEdits(kind, run, OWN + 1, 1)]
      const { merged, own, failed } = reseeded(schema, [seedOf(2, run, 6)], [seedOf(1, run, 6), ...edits])
      const [result, seen] = [merged, own].map((doc) => contentOf(doc).replace(/\w+\.\w{9,}/g, 'id'))
      // The order of a graph's keys depends on their ids.
      const normal = (text = '') => (/graph/.test(kind.name) ? [...text].sort().join('') : text)
      expect([normal(result), failed], `run ${run}`).toEqual([normal(seen), []])
    }
  })

  test('with other content, the edits arrive', () => {
    for (const run of RUNS) {
      const { merged, own, failed } = reseeded(
        schema,
        [seedOf(2, run, 4 + (run % 5))],
        [seedOf(1, run, 6), randomEdits(kind, run, OWN, 3)],
      )
      expect([tokensOf(merged, OWN), failed], `run ${run}`).toEqual([tokensOf(own, OWN), []])
    }
  })

  test('the stored document is unchanged if the edits are elsewhere', () => {
    const edit = (root: object) => (root as { release: LwwRegister }).release.set(9)
    const { merged, stored } = reseeded(
      schema,
      [seedOf(2, 1, 4), randomEdits(kind, 1, OTHER, 3)],
      [seedOf(1, 1, 6), edit],
    )
    expect(merged.toJSON()).toEqual({ ...stored.toJSON(), release: 9 })
  })
})
