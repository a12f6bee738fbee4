/**
 * Random histories in which three people edit a list of cards, and sometimes delete a card or some words by mistake.
 * Every mistake is undone, so the result must be what the other edits alone would give.
 *
 * @typedef {object} Replica
 * @property {() => [name: string, text: string][]} cards
 * @property {(card: number, at: number, removed: number, inserted: string, isMistake: boolean) => void} splice
 * @property {(card: number) => void} remove always a mistake
 * @property {(from: number, to: number) => void} [move]
 * @property {() => void} undo reverts the last mistake
 * @property {(other: Replica) => void} receive
 */
import { below, randomOf } from '../engines/random.mjs'

const STEPS = 40
const NAMES = ['a', 'b', 'c']
/** All words have this length, including their space. */
const WORD = 5

const wordsOf = (text) => text.match(/.{1,5}/g) ?? []
const FIRST_CARDS = NAMES.map((name) => [name, [1, 2, 3].map((n) => `${name}00${n} `).join('')])

/**
 * Returns the worst fault of one history, if any.
 * @param {(cards: typeof FIRST_CARDS) => Replica[]} start @param {number} seed
 */
export function faultOf(start, seed) {
  const random = randomOf(seed)
  const pick = (count) => below(random, count)
  const people = start(FIRST_CARDS)
  const mistakes = new Map(people.map((person) => [person, { open: 0 }]))
  /** By word: its card, and the words there when it was typed. */
  const meant = new Map(
    FIRST_CARDS.flatMap(([name, text]) => wordsOf(text).map((word) => [word, { name, around: wordsOf(text) }])),
  )

  let hasThrown = false

  const type = ({ person, card, name, words, step }) => {
    const [at, word] = [pick(words.length + 1), `w${100 + step} `]
    person.splice(card, at * WORD, 0, word, false)
    meant.set(word, { name, around: words.toSpliced(at, 0, word) })
  }
  const erase = ({ person, card, words }) => {
    const at = pick(words.length)
    if (meant.delete(words[at])) person.splice(card, at * WORD, WORD, '', false)
  }
  const mistake = ({ person, card, words }) => {
    const at = pick(words.length)
    if (words.length === 0 || pick(2) === 0) person.remove(card)
    else person.splice(card, at * WORD, (1 + pick(words.length - at)) * WORD, '', true)
    mistakes.get(person).open += 1
  }
  const move = ({ person, card }) => person.move?.(card, pick(person.cards().length))
  const undo = ({ person }) => {
    if (mistakes.get(person).open === 0) return
    try {
      person.undo()
    } catch {
      // Reported as the history's fault.
      hasThrown = true
    }
    mistakes.get(person).open -= 1
  }
  const receive = ({ person }) => person.receive(people[pick(people.length)])

  const anywhere = [undo, undo, undo, receive, receive, receive, receive, receive]
  const inCards = [...anywhere, type, type, type, type, type, erase, move, mistake]
  for (let step = 0; step < STEPS && !hasThrown; step += 1) {
    const person = people[pick(people.length)]
    const cards = person.cards()
    const [card, actions] = [pick(cards.length), cards.length > 0 ? inCards : anywhere]
    const [name, text = ''] = cards[card] ?? []
    actions[pick(actions.length)]({ person, card, name, words: wordsOf(text), step })
  }
  for (const person of people) while (mistakes.get(person).open > 0) undo({ person })
  if (hasThrown) return 'undo throws'
  for (const from of [...people, ...people]) for (const to of people) to.receive(from)
  if (new Set(people.map((person) => `${person.cards()}`)).size > 1) return 'replicas differ'
  return judge(people[0].cards(), meant)
}

function judge(cards, meant) {
  const found = cards.flatMap(([name, text]) => [name, ...wordsOf(text)])
  if ([...NAMES, ...meant.keys()].some((each) => !found.includes(each))) return 'lost'
  if (found.length > NAMES.length + meant.size) return 'doubled or revived'
  const texts = new Map(cards)
  const isInPlace = ([word, { name, around }]) => {
    const words = wordsOf(texts.get(name))
    return (
      words.includes(word) &&
      `${words.filter((each) => around.includes(each))}` === `${around.filter((each) => words.includes(each))}`
    )
  }
  return [...meant].every(isInPlace) ? undefined : 'misplaced'
}
