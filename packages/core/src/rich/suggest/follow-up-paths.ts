/**
 * An editor displays blocks in their current containers, even if a move is suggested. This module determines the
 * containers that an edit intends, given the same user's earlier suggestions.
 */
import { difference } from '../../codec/difference.ts'
import type { PlacedBlock } from '../blocks.ts'
import { isSameHead, MARKER, type Wrapper } from '../blocks.ts'
import { cellsAround, isTable } from '../tables/grid.ts'
import type { Change, NamedBlock } from './change.ts'
import { hasChanges, withChanges } from './container-changes.ts'
import { isItem, isSamePath, type NamedWrapper } from './containers.ts'
import type { EditorSchema } from './editor-schema.ts'
import { isMove, type OwnFormatting } from './own-formatting.ts'

type Path = readonly NamedWrapper[]

export interface Destination {
  /** The containers of a block in the editor. */
  readonly shown: Path
  /** The block's containers once all of this user's suggestions are accepted. */
  readonly accepted: Path
  /** The id of the earlier suggestion that makes `accepted` differ from `shown`. */
  readonly id?: string | undefined
}

const sharedDepth = (a: Path, b: Path): number => difference(a, b, (one, other) => one.ref === other.ref).start

export const TO_BE_SETTLED = 'Accept or reject the suggested list, quote or table here first.'

export const hasSameTypes = (a: readonly Wrapper[], b: readonly Wrapper[]): boolean =>
  a.length === b.length && a.every(({ type }, depth) => type === b[depth]?.type)

/** Whether a move indents or outdents a list item. */
export const isIndentation = (from: readonly Wrapper[], to: readonly Wrapper[]): boolean =>
  isItem(from.at(-1)) && isItem(to.at(-1)) && from.length !== to.length

/**
 * Returns the destination of each new or moved block, or undefined if the edit conflicts with earlier suggestions.
 * @param before the block that precedes the edited blocks.
 */
export function destinationsOf(
  own: OwnFormatting,
  { pairs, units, at }: Change,
  wanted: readonly NamedBlock[],
  before: PlacedBlock | undefined,
  schema: EditorSchema,
): (Destination | undefined)[] | undefined {
  const present = new Map(pairs.map(({ index, block }) => [index, block]))
  const destinations: (Destination | undefined)[] = []
  const renew = renewing(own)
  let previous: Destination = before ? suggestedFor(own, before) : { shown: [], accepted: [] }
  let split = previous
  const next = pairs[at + 1]
  const following = next && suggestedFor(own, next.block)
  for (const [i, shall] of wanted.entries()) {
    const block = present.get(i)
    const stays = block !== undefined && isSamePath(block.inside, shall.inside)
    // Text after a new table continues in the containers of the text before the table.
    if (!block && previous.shown.length > shall.inside.length && isSamePath(split.shown, shall.inside)) previous = split
    if (!block && following && sharedDepth(following.shown, shall.inside) > sharedDepth(previous.shown, shall.inside))
      previous = following
    const destination = block
      ? ofPresentBlock(own, block, shall.inside, previous)
      : ofNewBlock(own, shall, previous, units === MARKER, schema)
    if (!destination) return undefined
    previous = stays ? destination : renew(destination)
    if (block) split = previous
    destinations.push(stays ? undefined : previous)
  }
  return hasOneParentEach(destinations.flatMap((each) => (each ? [each.accepted] : []))) ? destinations : undefined
}

/** Returns a function that gives a container a new id if its type or parent differs from what the editor shows. */
function renewing(own: OwnFormatting): (destination: Destination) => Destination {
  const ids = new Map<string, string>()
  return (destination) => {
    const { shown } = destination
    const accepted: NamedWrapper[] = []
    for (const wrapper of destination.accepted) {
      const [depth, parent] = [shown.findIndex(({ ref }) => ref === wrapper.ref), accepted.at(-1)?.ref]
      const isSame = depth < 0 || (shown[depth - 1]?.ref === parent && shown[depth]?.type === wrapper.type)
      const key = `${wrapper.ref} ${parent}`
      if (!ids.has(key)) ids.set(key, isSame ? wrapper.ref : own.newId())
      accepted.push({ ...wrapper, ref: ids.get(key) as string })
    }
    return { ...destination, accepted }
  }
}

function suggestedFor(own: OwnFormatting, block: PlacedBlock): Destination {
  const [shown, move] = [block.inside as Path, own.at(block, isMove)]
  return { shown, accepted: move?.value.inside ?? shown, id: move?.id }
}

function ofPresentBlock(
  own: OwnFormatting,
  block: PlacedBlock,
  shown: Path,
  previous: Destination,
): Destination | undefined {
  const earlier = suggestedFor(own, block)
  if (isSamePath(block.inside, shown)) return earlier
  const joinsPrevious = sharedDepth(previous.shown, shown) > sharedDepth(earlier.shown, shown)
  const isMoved = earlier.shown.length !== earlier.accepted.length
  const path = isMoved ? afterMove(earlier, shown) : translated(joinsPrevious ? previous : earlier, shown)
  const retyped = path && !isMoved && shown.length === earlier.shown.length ? keepingTypes(earlier, shown, path) : path
  const changes = own.at(block, hasChanges)?.value.changes ?? []
  return retyped && { shown, accepted: withChanges(block.inside, retyped, changes) }
}

/** Places a new block in its predecessor's suggested containers, unless the schema does not allow it there. */
function ofNewBlock(
  own: OwnFormatting,
  { type, inside: shown }: NamedBlock,
  previous: Destination,
  isSplit: boolean,
  schema: EditorSchema,
): Destination | undefined {
  const depth = sharedDepth(previous.shown, shown)
  if (addsCellToIncompleteTable(own, shown, depth)) return undefined
  const accepted = behind(own, shown, previous, isSplit && !schema.isAtom(type))
  const types = [...accepted.map((wrapper) => wrapper.type), type]
  const fits = accepted.every((wrapper, i) => schema.canContain(wrapper.type, types[i + 1] as string))
  return fits ? { shown, accepted, id: previous.id } : { shown, accepted: shown }
}

/** Returns the containers for a block that follows `previous`. In a suggested list, a split starts a new item. */
function behind(own: OwnFormatting, shown: Path, previous: Destination, isSplit: boolean): Path {
  const { shown: from, accepted: to } = previous
  const depth = sharedDepth(from, shown)
  const isSibling = from.length === shown.length && depth >= from.length - (isItem(from.at(-1)) ? 1 : 0)
  if (from.length === to.length || !isSibling)
    return depth === from.length ? [...to, ...shown.slice(depth)] : translated(previous, shown)
  const last = to.at(-1)
  const isNewItem = depth < from.length || (!isItem(from.at(-1)) && isSplit)
  return last && isItem(last) && isNewItem ? [...to.slice(0, -1), { ref: own.newId(), type: last.type, attrs: {} }] : to
}

/** Whether the edit adds a cell to a table that has empty placeholder cells, reserved for a suggested block move. */
function addsCellToIncompleteTable(own: OwnFormatting, path: Path, shared: number): boolean {
  const table = path.findLastIndex(isTable)
  if (table < 0 || shared > table + 2) return false
  return own.blocksToMove().some(({ block, inside }) => {
    return inside[table]?.ref === path[table]?.ref && cellsAround(block).length < cellsAround({ inside }).length
  })
}

/** Replaces the containers that `path` shares with another block by those suggested for that block. */
function translated({ shown: from, accepted: to }: Destination, path: Path): Path {
  const depth = sharedDepth(from, path)
  if (depth <= sharedDepth(from, to)) return path
  const added = to.length - from.length
  if (added !== 0) {
    const isCarried = depth + added > 0 && hasSameTypes(from.slice(depth - 1), to.slice(depth - 1 + added))
    return isCarried ? [...to.slice(0, depth + added), ...path.slice(depth)] : path
  }
  // A new list item or nested list also gets the suggested type.
  const inner = path.slice(depth).map((wrapper) => {
    const model = from.findLastIndex(({ type }) => type === wrapper.type)
    const type = to[model]?.type ?? wrapper.type
    return type === wrapper.type || cellsAround({ inside: path }).includes(wrapper)
      ? wrapper
      : { ref: wrapper.ref, type, attrs: {} }
  })
  return [...to.slice(0, depth), ...inner]
}

/** Keeps the suggested type of each container that the edit does not change. */
function keepingTypes({ shown: from, accepted: to }: Destination, shown: Path, path: Path): Path {
  const first = shown.findIndex((wrapper, depth) => !isSameHead(wrapper, from[depth] as Wrapper))
  if (first < 0) return path
  return path.map((wrapper, depth) => {
    if (depth < first) return wrapper
    const edited = shown[depth] as NamedWrapper
    const isItemOfEditedList = depth === first + 1 && isItem(edited)
    const isEdited = isItemOfEditedList || !isSameHead(edited, from[depth] as Wrapper)
    return isEdited ? edited : { ...(to[depth] as NamedWrapper), ref: edited.ref }
  })
}

/** Combines a move with an earlier suggested change of depth. If they are incompatible, the later move wins. */
function afterMove({ shown: from, accepted: to }: Destination, path: Path): Path | undefined {
  const areWrapped = [to, path].every((each) => sharedDepth(from, each) === from.length)
  if (path.slice(from.length).some(isTable) && areWrapped) return undefined
  if (hasSameTypes(to, path) || !areWrapped) return path
  if (!isItem(to.at(-1))) return [...to, ...path.slice(from.length)]
  // If the user picks another list type, it replaces the list suggested earlier.
  return isItem(path.at(-1)) ? [...to.slice(0, -2), ...path.slice(from.length)] : path
}

function hasOneParentEach(paths: readonly Path[]): boolean {
  const links = paths.flatMap((path) => path.map(({ ref }, depth) => [ref, path[depth - 1]?.ref] as const))
  const parents = new Map(links)
  return links.every(([ref, parent]) => parents.get(ref) === parent)
}
