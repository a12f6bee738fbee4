import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { TextSearch, textQueryOf } from '../src/text-search/text-search.ts'

test('finds what a scan finds while sections are packed, combined and dissolved', () => {
  const random = seededRandom(7)
  const word = (): string => Array.from({ length: 3 }, () => 'abcdef'[random.below(6)]).join('')
  const [search, model] = [new TextSearch(), new Map<string, { words: string[]; size: number }>()]
  let tidying: Iterator<void> | undefined
  let combiningSteps = 0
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
    if (tidying) combiningSteps += 1
    if (step % 97 > 0) continue
    const [typed, size] = [word().slice(random.below(2)), random.below(3)]
    const wanted = [...model].filter(
      ([, each]) => each.size === size && each.words.some((one) => one.startsWith(typed)),
    )
    const query = textQueryOf(typed, { where: { size } })
    const { ids, total } = search.find(query, 2_500)
    expect([ids.sort(), total]).toEqual([wanted.map(([name]) => name).sort(), wanted.length])
    const shown = wanted.map(([name]) => search.snippetsOf(name, query)[0]?.text)
    expect(shown).toEqual(wanted.map(([, { words }]) => words.join(' ')))
  }
  expect(combiningSteps).toBeGreaterThan(100)
  expect(search.units).toBe(model.size * 15)
})

test.each([
  ['Crème brûlée', 'creme brulee'],
  ['Creme brulee', 'CRÈME brûlée'],
  ['Cre\u0300me', 'crèm'],
  ['Straße Łódź', 'strasse lodz'],
  ['Ἀθῆναι', 'αθηναι'],
])('"%s" is found by "%s"', (text, typed) => {
  const [search, query] = [new TextSearch(), textQueryOf(typed, {})]
  expect(search.affects('a', [['body', text]], query)).toBe(true)
  search.set('a', {}, [['body', text]])
  expect(search.find(query, 1).ids).toEqual(['a'])
  expect(search.affects('a', [['body', 'other']], query)).toBe(true)
  expect(search.affects('b', [['body', 'other']], query)).toBe(false)
})

test('ranks a word that occurs three times above one that occurs twice', () => {
  const search = new TextSearch()
  for (const count of [1, 2, 3]) search.set(`d${count}`, {}, [['body', 'wren '.repeat(count)]])
  expect(search.find(textQueryOf('wren', {}), 3).ids).toEqual(['d3', 'd1', 'd2'])
})

test('an edit or a deletion replaces the snippets of an open search', () => {
  const [search, query] = [new TextSearch(), textQueryOf('wren', {})]
  for (const text of ['A wren', 'Two wrens']) {
    search.set('a', {}, [['body', text]])
    expect(search.snippetsOf('a', query)).toMatchObject([{ text }])
  }
  search.delete('a')
  expect(search.snippetsOf('a', query)).toEqual([])
})

test('keeps packed texts exactly, and outside the heap', () => {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  const heapBytes = (): number => {
    collect()
    return getHeapStatistics().used_heap_size
  }
  const textsOf = (n: number) => [['body', `\ufeff画面 \ud800 "${n}"\n${' '.repeat(4_000)}`.toLowerCase()]] as const
  const [search, before] = [new TextSearch(), heapBytes()]
  for (let n = 0; n < 2_048; n += 1) search.set(`d${n}`, {}, textsOf(n))
  expect(heapBytes() - before).toBeLessThan(search.units / 2)
  for (const n of [0, 511, 512, 2_047]) expect(search.set(`d${n}`, {}, textsOf(n))).toBe(false)
})
