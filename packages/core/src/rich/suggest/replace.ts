/** Converts an editor's block edits into suggestions. */
import type { PlacedBlock } from '../blocks.ts'
import { type Block, EMBED, isSameHead, MARKER, type Run } from '../blocks.ts'
import { RichIndex } from '../rich-index.ts'
import type { RichText } from '../rich-text.ts'
import type { Range } from '../runs.ts'
import { cellsAround } from '../tables/grid.ts'
import { bordersIn, type Change, compare, type NamedBlock, type Pair, type Unit } from './change.ts'
import { isSamePath, type NamedWrapper, nameContainers, withoutChangedIds } from './containers.ts'
import { ANY_SCHEMA } from './editor-schema.ts'
import { keepOnlyLater, suggestedHead, suggestHead, suggestMark, type Writers, withdrawRepeated } from './follow-up.ts'
import { type Destination, destinationsOf, TO_BE_SETTLED } from './follow-up-paths.ts'
import { isMove, type OwnFormatting } from './own-formatting.ts'
import { withBorder } from './ranges.ts'
import type { Replaced, ReplaceOptions } from './types.ts'

const refusal = (refused: string): Replaced => ({ caret: undefined, refused })

/**
 * Suggests replacing the blocks `[first, end)` with `wanted`. Deleted text remains in the document, so the editor must
 * display it again. Writes nothing if the edit is refused.
 * @param replaced a range to treat as replaced even if its text is unchanged.
 */
export function suggestBlocks(
  writers: Writers,
  [first, end]: readonly [number, number],
  wanted: readonly Block[],
  options: ReplaceOptions,
  replaced?: Range,
): Replaced {
  const { text, own } = writers
  if (first === end || wanted.length === 0) return besideOther(writers, [first, end], wanted, options)
  const present = text.slice(first, end)
  const isInOrder = present.every((block, i) => i === 0 || block.from === (present[i - 1] as PlacedBlock).to + 1)
  if (!isInOrder) return refusal('A suggestion cannot span blocks that were moved.')
  const change = compare(present, wanted, options, replaced)
  const better = replaced ? undefined : rangeToReplace(writers, change, wanted, options)
  if (better) {
    if (better.start >= (present[0] as PlacedBlock).from)
      return suggestBlocks(writers, [first, end], wanted, options, better)
    return suggestBlocks(writers, [first - 1, end], [...text.slice(first - 1, first), ...wanted], options, better)
  }
  const obstacle = obstacleTo(own, change, wanted, options)
  if (obstacle) return refusal(obstacle)
  const named = withNamedContainers(text, change, wanted)
  if (withdrawRepeated(writers, change, named, options)) return { caret: undefined }
  const [before] = text.slice(Math.max(0, first - 1), first)
  const destinations = destinationsOf(own, change, named, before, options.schema ?? ANY_SCHEMA)
  if (!destinations) return refusal(TO_BE_SETTLED)
  return write(writers, change, { named, destinations }, options)
}

function obstacleTo(
  own: OwnFormatting,
  { from, count, units, at, pairs }: Change,
  wanted: readonly Block[],
  { schema = ANY_SCHEMA }: ReplaceOptions,
): string | undefined {
  if (units === EMBED && count === 1 && own.isStruck(from)) return 'Content suggested for deletion cannot be changed.'
  const [{ block }, shall] = [pairs[at] as Pair, wanted[at] as Block]
  const isEdited = shall.runs.length > block.runs.length || !isSameHead(block, shall)
  const { type } = suggestedHead(own, block) ?? block
  if (!isEdited || type === block.type || !schema.isAtom(type)) return undefined
  return 'Accept or reject the suggestion that replaces this line first.'
}

function write(
  writers: Writers,
  change: Change,
  { named, destinations }: { named: readonly NamedBlock[]; destinations: readonly (Destination | undefined)[] },
  options: ReplaceOptions,
): Replaced {
  const { text } = writers
  const first = text.blockAt(change.from) - change.at
  for (const mark of change.marks) suggestMark(writers, mark)
  const replaced = change.isText ? suggestText(writers, change, named, options) : { caret: undefined }
  const kept = text.blockAt(replaced.hidden?.to ?? change.from) - text.blockAt(change.from)
  const blockOf = (index: number): PlacedBlock => {
    const at = first + index + (index > change.at ? kept : 0)
    return text.slice(at, at + 1)[0] as PlacedBlock
  }
  for (const { block, index } of change.pairs) {
    const shall = named[index] as NamedBlock
    if (!options.knows(block.type) || isSameHead(block, shall)) continue
    suggestHead(writers, blockOf(index), shall, options)
    if (!destinations[index]) keepOnlyLater(writers, blockOf(index), 'type', options)
  }
  const paired = new Set(change.pairs.map(({ index }) => index))
  for (const [index, destination] of destinations.entries()) {
    if (!destination) continue
    move(writers, blockOf(index), destination)
    if (paired.has(index)) keepOnlyLater(writers, blockOf(index), 'move', options)
  }
  if (kept === 0) return replaced
  return { ...replaced, hiddenBlocks: Array.from({ length: kept }, (_, i) => first + change.at + 1 + i) }
}

/** Suggests moving a block. A block that is this user's own suggested insertion is moved immediately. */
function move({ by, own, editId }: Writers, block: PlacedBlock, { shown, accepted, id }: Destination): void {
  const isOwn = by.hasInserted(block)
  if (isOwn) by.putInto([{ block, inside: shown }])
  else own.takeBack(withBorder(block), isMove)
  if (!isSamePath(isOwn ? shown : block.inside, accepted))
    own.write(id ?? editId(), withBorder(block), { inside: accepted })
}

function withNamedContainers(text: RichText, { pairs }: Change, wanted: readonly Block[]): NamedBlock[] {
  const insides = withoutChangedIds(
    RichIndex.of(text.parts).containers,
    wanted.map(({ inside }) => inside),
  )
  const present = new Map(pairs.map(({ index, block }) => [index, block.inside]))
  const paths = nameContainers(
    insides.map((path, i) => ({ present: present.get(i), wanted: path })),
    text.parts.newId,
  )
  return wanted.map((block, i) => ({ ...block, inside: paths[i] as NamedWrapper[] }))
}

/**
 * Returns a better range to replace if the minimal diff would reuse an existing block for an image, cell or heading. A
 * reused block keeps its old type until the suggestion is accepted, whereas a new block gets its type immediately.
 */
function rangeToReplace(
  { text, by }: Writers,
  change: Change,
  wanted: readonly Block[],
  { schema = ANY_SCHEMA }: ReplaceOptions,
): Range | undefined {
  const isUnlike = (block: Block, shall: Block): boolean =>
    (block.type !== shall.type && [block, shall].some(({ type }) => schema.isAtom(type))) ||
    cellsAround(shall).length > cellsAround(block).length
  const followsAnother = ({ from }: PlacedBlock): boolean => {
    const at = text.blockAt(from)
    return at > 0 && text.slice(at - 1, at)[0]?.to === from - 1 && !by.hasInserted({ from })
  }
  const { block } = change.pairs[change.at] as Pair
  const last = wanted[change.at + bordersIn(change.units)] as Block
  if (addsOtherBlocksBefore(change, wanted) && !isUnlike(block, last) && followsAnother(block))
    return { start: block.from - 1, end: block.from - 1 }
  const unlike = change.pairs.flatMap(({ block: each, index }) =>
    isUnlike(each, wanted[index] as Block) && followsAnother(each) ? each : [],
  )
  const [from, to] = [unlike[0]?.from, unlike.at(-1)?.to]
  return from === undefined || to === undefined ? undefined : { start: from - 1, end: to }
}

function addsOtherBlocksBefore({ from, count, units, at, pairs }: Change, wanted: readonly Block[]): boolean {
  const [{ block }, shall] = [pairs[at] as Pair, wanted[at] as Block]
  if (count > 0 || !units.endsWith(MARKER) || from !== block.from) return false
  return !isSameHead(block, shall) || !isSamePath(block.inside, shall.inside)
}

function suggestText(
  writers: Writers,
  change: Change,
  wanted: readonly NamedBlock[],
  { caret, knows }: ReplaceOptions,
): Replaced {
  const { from, count, units } = change
  const left = count > 0 ? writers.by.delete(from, count) : 0
  const position = from + left
  const hidden = { from, to: position }
  if (units === '') {
    const isBackwards = caret !== undefined && caret !== from
    return { caret: isBackwards ? from : position, hidden }
  }
  insert(writers, { ...change, position }, wanted, knows)
  return { caret: position + units.length, hidden }
}

/** Suggests inserting or deleting whole blocks. Extends the range to an adjacent block, which anchors the edit. */
function besideOther(
  writers: Writers,
  [first, end]: readonly [number, number],
  wanted: readonly Block[],
  options: ReplaceOptions,
): Replaced {
  const { text, by } = writers
  const [former, following] = [text.slice(first - 1, first)[0], text.slice(end, end + 1)[0]]
  const [deleted, another] = text.slice(first, end)
  if (deleted && !another && former && hasBorderApart(text, deleted, former)) {
    by.delete(deleted.from - 1, deleted.to - deleted.from + 1)
    return { caret: undefined }
  }
  if (first > 0 && former) return suggestBlocks(writers, [first - 1, end], [former, ...wanted], options)
  if (following) return suggestBlocks(writers, [first, end + 1], [...wanted, following], options)
  return suggestBlocks(writers, [first, end], [{ type: 'paragraph', inside: [], runs: [] }], options)
}

/** Whether a move has separated a block from `former` in the stored text, although they are adjacent on screen. */
const hasBorderApart = ({ parts }: RichText, { from }: PlacedBlock, former: PlacedBlock): boolean =>
  from > 0 && from !== former.to + 1 && parts.text.slice(from - 1, from) === MARKER

/** Inserts formatted text as a suggestion. Blocks that start in it are new, so their types are set directly. */
function insert(
  { text, by, own }: Writers,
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
  // A type suggested for the split block applies to both halves, but not to a horizontal rule or table between them.
  const [split, ...begun] = text.slice(first, end) as [PlacedBlock, ...PlacedBlock[]]
  for (const [i, block] of begun.entries()) {
    const isHalf =
      i === begun.length - 1 && isSameHead(block, split) && wanted[at + i + 1]?.inside.length === split.inside.length
    if (!isHalf) own.takeBack(withBorder(block), (value) => value.block !== undefined)
  }
}

/** Returns a block's runs with `formats` applied, starting at `position`. */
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
