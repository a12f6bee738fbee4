/** Turns what an editor did to some blocks into suggestions. */
import { isSameJson, textDifference } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { type Block, isSameHead, MARKER, type Marks, type NodeHead, type Run, toUnits, unitsOf } from '../blocks.ts'
import { RichIndex } from '../rich-index.ts'
import type { PlacedBlock, RichText } from '../rich-text.ts'
import { isSamePath, type NamedWrapper, nameContainers, withoutChangedIds } from './containers.ts'
import type { Suggesting, SurroundedBlock } from './suggesting.ts'

export interface ReplaceOptions {
  /** Where the text was changed first, if that is known. */
  readonly at?: number | undefined
  /** Where the caret was before the change, if nothing was selected: from there, text may be deleted backwards or forwards. */
  readonly caret?: number | undefined
  /** Whether the editor knows a type of nodes or marks. What it cannot show is not missing there. */
  readonly knows: (type: string) => boolean
}

export interface Replaced {
  /** Where the caret shall be; undefined where only formatting was changed. */
  readonly caret: number | undefined
  /** What is in the text, and not in the editor: it is suggested for deletion. */
  readonly hidden?: { readonly from: number; readonly to: number }
  /** Why nothing was suggested. */
  readonly refused?: string
}

/** A block whose containers have their ids. */
interface NamedBlock extends Block {
  readonly inside: readonly NamedWrapper[]
}

/** A unit with its formatting; undefined for the border between two blocks. */
type Unit = { readonly marks: Marks; readonly embed: NodeHead | undefined } | undefined

/**
 * Suggests what makes the blocks from one to before another what is wanted. What is deleted stays in the text, so the editor has to show that again. Refuses
 * to change several blocks together that were moved.
 */
export function suggestBlocks(
  text: RichText,
  by: Suggesting,
  [first, end]: readonly [number, number],
  wanted: readonly Block[],
  options: ReplaceOptions,
): Replaced {
  if (first === end || wanted.length === 0) return besideOther(text, by, [first, end], wanted, options)
  const present = text.slice(first, end)
  const isInOrder = present.every((block, i) => i === 0 || block.from === (present[i - 1] as PlacedBlock).to + 1)
  if (!isInOrder)
    return { caret: undefined, refused: 'Changes of blocks that were moved cannot be suggested together.' }
  const change = compare(present, wanted, options)
  const insides = withoutChangedIds(
    RichIndex.of(text.parts).containers,
    wanted.map(({ inside }) => inside),
  )
  const paths = nameContainers(
    wanted.map((shall, i) => {
      const present = change.pairs.find((pair) => pair.shall === shall)?.block.inside
      return { present, wanted: insides[i] ?? [] }
    }),
    text.parts.newId,
  )
  const named = wanted.map((block, i) => ({ ...block, inside: paths[i] as NamedWrapper[] }))
  for (const { from, to, name, value } of change.marks) {
    if (text.isOverlapping(name)) text.mark(from, to, name, value)
    else by.mark(from, to, name, value)
  }
  const { shift, ...replaced } = change.isText
    ? suggestText(text, by, change, named, options)
    : { caret: undefined, shift: 0 }
  const moved: SurroundedBlock[] = []
  for (const { block, shall, isBehind } of change.pairs) {
    const at = block.from + (isBehind ? shift : 0)
    if (options.knows(block.type) && !isSameHead(block, shall)) by.setBlocks(at, at, shall)
    const { inside } = named[wanted.indexOf(shall)] as NamedBlock
    if (!isSamePath(block.inside, inside)) moved.push({ block: blockAt(text, at), inside })
  }
  by.putInto(moved)
  return replaced
}

/** What differs between some blocks and those that an editor shows. */
interface Change {
  readonly isText: boolean
  /** Text is replaced from here on. */
  readonly from: number
  /** How much is deleted. */
  readonly count: number
  readonly units: string
  /** The formatting of what is inserted. */
  readonly formats: readonly Unit[]
  /** The block of the editor in which that begins. */
  readonly at: number
  /** Blocks that begin in text which is the same, and what they shall be. */
  readonly pairs: readonly { readonly block: PlacedBlock; readonly shall: Block; readonly isBehind: boolean }[]
  readonly marks: readonly MarkChange[]
}

function compare(present: readonly PlacedBlock[], wanted: readonly Block[], { at, knows }: ReplaceOptions): Change {
  const { from } = present[0] as PlacedBlock
  const [old, next] = [present, wanted].map((blocks) => blocks.map(unitsOf).join(MARKER)) as [string, string]
  const { start, end } = textDifference(old, next, at === undefined || at < from ? undefined : at - from)
  const [oldEnd, nextEnd] = [old.length - end, next.length - end]
  const [before, behind] = [bordersIn(next.slice(0, start)), bordersIn(next.slice(nextEnd))]
  const pairs = [
    ...present.slice(0, before + 1).map((block, i) => ({ block, shall: wanted[i] as Block, isBehind: false })),
    ...present
      .slice(present.length - behind)
      .map((block, i) => ({ block, shall: wanted[wanted.length - behind + i] as Block, isBehind: true })),
  ]
  const [shown, shall] = [formatsOf(present), formatsOf(wanted)]
  const marks = [
    ...markChanges(knows, shown.slice(0, start), shall.slice(0, start), from),
    ...markChanges(knows, shown.slice(oldEnd), shall.slice(nextEnd), from + oldEnd),
  ]
  const [count, units] = [oldEnd - start, next.slice(start, nextEnd)]
  const isText = count > 0 || units !== ''
  return { isText, from: from + start, count, units, formats: shall.slice(start, nextEnd), at: before, pairs, marks }
}

const blockAt = (text: RichText, position: number): PlacedBlock => {
  const at = text.blockAt(position)
  return text.slice(at, at + 1)[0] as PlacedBlock
}

/** Answers by how much the text behind it moves, too. */
function suggestText(
  text: RichText,
  by: Suggesting,
  change: Change,
  wanted: readonly NamedBlock[],
  { caret, knows }: ReplaceOptions,
): Replaced & { readonly shift: number } {
  const { from, count, units } = change
  const left = count > 0 ? by.delete(from, count) : 0
  const position = from + left
  const [hidden, shift] = [{ from, to: position }, left - count + units.length]
  if (units === '') {
    const isBackwards = caret !== undefined && caret !== from
    return { caret: isBackwards ? from : position, hidden, shift }
  }
  insert(text, by, { ...change, position }, wanted, knows)
  return { caret: position + units.length, hidden, shift }
}

/** Whole blocks come or go: the block beside them shows where. */
function besideOther(
  text: RichText,
  by: Suggesting,
  [first, end]: readonly [number, number],
  wanted: readonly Block[],
  options: ReplaceOptions,
): Replaced {
  const [former, following] = [text.slice(first - 1, first)[0], text.slice(end, end + 1)[0]]
  const [deleted, another] = text.slice(first, end)
  if (deleted && !another && former && hasBorderApart(text, deleted, former)) {
    by.delete(deleted.from - 1, deleted.to - deleted.from + 1)
    return { caret: undefined }
  }
  if (first > 0 && former) return suggestBlocks(text, by, [first - 1, end], [former, ...wanted], options)
  if (following) return suggestBlocks(text, by, [first, end + 1], [...wanted, following], options)
  return suggestBlocks(text, by, [first, end], [{ type: 'paragraph', inside: [], runs: [] }], options)
}

/** After a move, the border before a block is not at the end of the block that shows before it. */
const hasBorderApart = ({ parts }: RichText, { from }: PlacedBlock, former: PlacedBlock): boolean =>
  from > 0 && from !== former.to + 1 && parts.text.slice(from - 1, from) === MARKER

const bordersIn = (units: string): number => units.split(MARKER).length - 1

/** Inserts text with its formatting. The blocks that begin in it are new, so they get their types and containers at once. */
function insert(
  text: RichText,
  by: Suggesting,
  { at, position, units, formats }: Change & { readonly position: number },
  wanted: readonly NamedBlock[],
  knows: ReplaceOptions['knows'],
): void {
  by.insert(position, units)
  const first = text.blockAt(position)
  const end = first + bordersIn(units) + 1
  const blocks = text.slice(first, end).map((block, i): Block => {
    const { type, attrs } = i === 0 ? block : (wanted[at + i] as Block)
    return { type, ...(attrs && { attrs }), inside: block.inside, runs: runsWith(block, position, formats) }
  })
  text.replace(first, end, blocks, { knows })
  const begun = text.slice(first + 1, end)
  by.putInto(begun.map((block, i) => ({ block, inside: (wanted[at + i + 1] as NamedBlock).inside })))
}

/** The text of a block with the formatting that a part of it shall have. */
function runsWith({ from, runs }: PlacedBlock, position: number, formats: readonly Unit[]): Run[] {
  let at = from
  return runs.flatMap(({ text, marks, embed }) =>
    text.split('').map((unit): Run => {
      const shall = formats[at - position]
      at += 1
      const head = shall ? shall.embed : embed
      return { text: unit, marks: shall?.marks ?? marks, ...(head && { embed: head }) }
    }),
  )
}

function formatsOf(blocks: readonly Block[]): Unit[] {
  return blocks.flatMap(({ runs }, i) => [
    ...(i === 0 ? [] : [undefined]),
    ...runs.flatMap(({ text, marks, embed }) => new Array<Unit>(toUnits(text).length).fill({ marks, embed })),
  ])
}

interface MarkChange {
  readonly from: number
  readonly to: number
  readonly name: string
  readonly value: JsonValue
}

/** Which marks differ on text that is the same. */
function markChanges(
  knows: ReplaceOptions['knows'],
  present: readonly Unit[],
  wanted: readonly Unit[],
  position: number,
): MarkChange[] {
  const changes: MarkChange[] = []
  for (let i = 0; i < present.length; ) {
    const [old, shall] = [present[i], wanted[i]]
    let end = i + 1
    while (end < present.length && present[end] === old && wanted[end] === shall) end += 1
    if (old && shall) {
      for (const name of new Set([...Object.keys(old.marks), ...Object.keys(shall.marks)])) {
        const value = shall.marks[name] ?? null
        if (!knows(name.split('/')[0] as string) || isSameJson(old.marks[name] ?? null, value)) continue
        changes.push({ from: position + i, to: position + end, name, value })
      }
    }
    i = end
  }
  return changes
}
