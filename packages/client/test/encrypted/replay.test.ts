/** Compares `replay` with a document that is simply given every part. */
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, it } from 'vitest'
import type { Part } from '../../src/encrypted/content/parts.ts'
import { replay } from '../../src/encrypted/content/replay.ts'
import { actorOf, newAuthor } from './records.ts'

const ACTORS = ['a', 'b', 'c']

function historyOf(random: SeededRandom): Part[] {
  const authors = ACTORS.map(newAuthor)
  const parts: Part[] = []
  for (let round = 0; round < 6; round += 1) {
    for (const { doc, records, write } of random.some(authors, 2, 3)) {
      for (const other of random.some(authors, 1, 3)) doc.apply(other.doc.snapshot())
      write(`${parts.length}`)
      parts.push({ kind: 'pack', records: records.slice(-1 - random.below(2)) })
      if (random.below(5) === 0)
        parts.push({ kind: 'snapshot', device: '', madeAtMs: 0, bytes: doc.snapshot(), version: doc.version() })
    }
  }
  return parts
}

it.each([...Array(40).keys()])('reaches all that shuffled, overlapping parts with gaps allow (seed %i)', (seed) => {
  const random = seededRandom(seed)
  const history = historyOf(random)
  const parts = random.shuffle(random.some(history, 2, 3))
  const [model, actual] = [newAuthor('model').doc, newAuthor('actual').doc]
  for (const part of parts) for (const { bytes } of part.kind === 'snapshot' ? [part] : part.records) model.apply(bytes)
  const { steps, known } = replay(parts)
  for (const { bytes } of steps) {
    actual.apply(bytes)
    expect(actual.missing()).toEqual([])
  }
  expect(actual.toJSON()).toEqual(model.toJSON())
  for (const { id } of ACTORS.map(actorOf)) expect(known(id)).toBe(model.known(id))
  expect(replay(parts, { from: actual }).steps).toEqual([])
  expect(replay(history).steps.filter(({ part }) => part.kind === 'snapshot')).toEqual([])
})
