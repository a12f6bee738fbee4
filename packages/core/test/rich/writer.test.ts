/** The writer of matched blocks against an array, on texts that concurrent edits have moved, deleted and nested. */
import { historyRuns, historySeed, type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { type Block, defineSchema, type RichText, richText } from '../../src/index.ts'
import { type MatchedWrite, unitsOf } from '../../src/internal.ts'
import { team } from '../revocable/users.ts'

/** Histories in which an earlier writer misplaced, hid or split a block. */
const FOUND = [67, 91, 188, 256, 454, 663, 793, 823, 852, 909, 999]
const SEEDS = [...FOUND, ...Array.from({ length: historyRuns / 2 }, (_, i) => historySeed + i)]

interface Line extends Omit<Block, 'runs'> {
  readonly text: string
  readonly sources: number[]
}

const linesOf = (blocks: readonly Block[]): Line[] =>
  blocks.map((block, i) => ({ type: block.type, inside: block.inside, text: unitsOf(block), sources: [i] }))
const blockOf = ({ type, inside, text }: Line): Block => ({ type, inside, runs: text ? [{ text, marks: {} }] : [] })
const outlineOf = (lines: readonly Line[]): string[] =>
  lines.map(({ type, inside, text }, i) => {
    const quotes = inside.map(({ ref }, depth) => (ref === lines[i - 1]?.inside[depth]?.ref ? '|' : '>'))
    return `${quotes.join('')}${type[0]} ${text}`
  })

function edit(lines: Line[], random: SeededRandom): void {
  const word = (): string => `w${random.below(1000)}`
  const [at, to] = [random.below(lines.length), random.below(lines.length + 1)]
  const [line, next] = [lines[at]!, lines[at + 1]]
  const cut = random.below(line.text.length + 1)
  const isWhole = (each: Line) =>
    lines.every((other) => other === each || !other.sources.some((i) => each.sources.includes(i)))
  const edits = [
    () =>
      lines.splice(to, 0, {
        type: 'paragraph',
        inside: lines[to]?.inside ?? [],
        text: random.below(3) ? word() : '',
        sources: [],
      }),
    () => lines.length > 1 && lines.splice(at, 1),
    () => lines.every(isWhole) && lines.splice(to, 0, ...lines.splice(at, 1)),
    () => lines.splice(at, 1, { ...line, text: line.text + word() }),
    () => lines.splice(at, 1, { ...line, text: random.below(2) ? word() : '' }),
    () => lines.splice(at, 1, { ...line, type: line.type === 'heading' ? 'paragraph' : 'heading' }),
    () => lines.splice(at, 1, { ...line, inside: line.inside.length ? [] : [{ type: 'blockquote', ref: {} }] }),
    () => lines.splice(at, 1, { ...line, text: line.text.slice(0, cut) }, { ...line, text: line.text.slice(cut) }),
    () =>
      next &&
      lines.splice(at, 2, { ...line, text: line.text + next.text, sources: [...line.sources, ...next.sources] }),
  ]
  edits[random.below(edits.length)]!()
}

/** Gives the later parts of an interrupted quote containers of their own, as a tree of nodes would. */
function asTree(lines: readonly Line[]): Line[] {
  let inside: Line['inside'] = []
  return lines.map((line, i) => {
    const isSame = (other?: Line) => other?.inside[0]?.ref === line.inside[0]?.ref
    if (!isSame(lines[i - 1]))
      inside = lines.slice(0, i).some(isSame) ? line.inside.map((each) => ({ ...each, ref: {} })) : line.inside
    return { ...line, inside }
  })
}

const idsOf = (body: RichText): string[][] => body.blocks().map(({ from, to }) => body.idsAt(from, to))

function write(body: RichText, random: SeededRandom, isMatched: boolean, message: string): void {
  const [before, ids] = [linesOf(body.blocks()), idsOf(body)]
  const edited = [...before]
  for (let count = 1 + random.below(5); count > 0; count -= 1) edit(edited, random)
  const wanted = asTree(edited)
  const origins = wanted.map(({ sources }) => sources)
  const options: MatchedWrite = isMatched ? { match: { origins } } : {}
  body.replace(0, before.length, wanted.map(blockOf), options)
  expect(outlineOf(linesOf(body.blocks())), message).toEqual(outlineOf(wanted))
  const now = idsOf(body)
  for (const [i, line] of edited.entries())
    if (isMatched && before.includes(line)) expect(now[i], message).toEqual(ids[before.indexOf(line)])
}

const schema = defineSchema({ body: richText() })

test.each([true, false])('one write gives the wanted blocks (matched: %s)', (isMatched) => {
  for (const seed of SEEDS) {
    const random = seededRandom(seed)
    const { ann, ben, sync } = team(schema, ({ body }) => body.insert(0, 'a\nb\nc'))

    for (let step = 0; step < 14; step += 1) {
      const [user, other] = random.below(2) ? [ann, ben] : [ben, ann]
      if (random.below(2)) user.receive(other)
      if (random.below(10) === 0) user.undo()
      user.edit(({ body }) => write(body, random, isMatched, `seed ${seed}, step ${step}`))
    }
    sync()
  }
})
