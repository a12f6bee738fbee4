import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { TextSearch, textQueryOf } from '../src/text-search/text-search.ts'

test('finds what a scan finds while sections are packed, combined and dissolved', () => {
  const random = seededRandom(7)
  const word = (): string => Array.from({ length: 3 }, () => 'abcdef'[random.below(6)]).join('')
  const [search, model] = [new TextSearch(), new Map<string, { words: string[]; size: number }>()]
  let tidying: Iterator<void> | undefined
  for (let step = 0; step < 12_000; step += 1) {
    const id = `d${random.below(2_500)}`
    if (random.below(8) === 0) {
      search.delete(id)
      model.delete(id)
    } else {
      const entry = { words: Array.from({ length: 4 }, word), size: random.below(3) }
      search.set(id, { size: entry.size }, [['body', entry.words.join(' ')]])
      model.set(id, entry)
    }
    if (step % 500 === 0) tidying ??= search.tidy()[Symbol.iterator]()
    if (tidying?.next().done) tidying = undefined
    if (step % 97 > 0) continue
    const [typed, size] = [word().slice(random.below(2)), random.below(3)]
    const wanted = [...model].filter(
      ([, each]) => each.size === size && each.words.some((one) => one.startsWith(typed)),
    )
    const { ids, total } = search.find(textQueryOf(typed, { where: { size } }), 2_500)
    expect([ids.sort(), total]).toEqual([wanted.map(([name]) => name).sort(), wanted.length])
  }
})
