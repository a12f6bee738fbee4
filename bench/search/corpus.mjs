/** Issues of about 2 kB, whose words follow Zipf's law over a vocabulary of 50,000. */
const VOCABULARY = 50_000
const SYLLABLES = [...'bdfgklmnprstvz'].flatMap((consonant) => [...'aeiou'].map((vowel) => consonant + vowel))

/** The word with this rank. Frequent words are short. */
export function wordOf(rank) {
  const rest = Math.floor(rank / SYLLABLES.length)
  return `${SYLLABLES[rank % SYLLABLES.length]}${rest > 0 ? wordOf(rest) : 'x'}`
}

export function issueOf(n) {
  let state = n + 1
  const word = () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return wordOf(Math.floor(VOCABULARY ** (state / 2 ** 32)))
  }
  const words = (count) => Array.from({ length: count }, word).join(' ')
  return { title: words(6), body: words(330) }
}

/** Each kind of search, as the words of its i-th instance. */
export const searches = {
  'a rare word': (i) => [wordOf(30_000 + i)],
  'a common word': (i) => [wordOf(300 + i)],
  'a word in most documents': (i) => [wordOf(1 + (i % 10))],
  'three words': (i) => [wordOf(20 + i), wordOf(200 + i), wordOf(900 + i)],
  'three letters': (i) => [wordOf(300 + i).slice(0, 3)],
}
