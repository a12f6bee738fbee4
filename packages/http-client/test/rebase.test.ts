/** Queued positions are found by content when the server no longer has the version that their author saw. */
import { expect, test } from 'vitest'
import { seededRandom } from '../../testing/src/random.ts'
import { rebaseOperation } from '../src/rebase/operation.ts'

const WORDS = 'ann will bring the red wine on friday and bob comes later with some bread'.split(' ')
const textOf = (words: readonly string[]) => words.map((word) => `${word} `).join('')

test('an insertion before a word does not land in another word, whichever words were added or removed', () => {
  const { below } = seededRandom(1)
  for (let round = 0; round < 2_000; round += 1) {
    const [seen, now] = [WORDS.filter(() => below(5) > 0), WORDS.filter(() => below(5) > 0)]
    const index = textOf(seen.slice(0, below(seen.length + 1))).length
    const moved = rebaseOperation({ type: 'insert', index, text: 'new ' }, textOf(seen), textOf(now))
    expect(textOf(now).slice(0, moved?.index as number), `${textOf(seen)}at ${index}`).toMatch(/(^| )$/)
  }
})
