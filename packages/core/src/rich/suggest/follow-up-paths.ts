/**
 * An editor shows blocks in their present containers, also if others are suggested for them. This finds the containers
 * that an edit means, given those that the same person has suggested before.
 */
import { difference } from '../../codec/difference.ts'
import { isSameHead, MARKER, type Wrapper } from '../blocks.ts'
import type { PlacedBlock } from '../rich-text.ts'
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
  /** Those that it has when all suggestions of the person are accepted. */
  readonly accepted: Path
  /** The earlier suggestion from which the difference comes. */
  readonly id?: string | undefined
}

const sharedDepth = (a: Path, b: Path): number => difference(a, b, (one, other) => one.ref === other.ref).start

export const TO_BE_SETTLED = 'Accept or reject the suggested list, quote or table here first.'

export const hasSameTypes = (a: readonly Wrapper[], b: readonly Wrapper[]): boolean =>
  a.length === b.length && a.every(({ type }, depth) => type === b[depth]?.type)

/** Whether a block goes to another level of a list. */
export const isIndentation = (from: readonly Wrapper[], to: readonly Wrapper[]): boolean =>
  isItem(from.at(-1)) && isItem(to.at(-1)) && from.length !== to.length

/**
 * For each wanted block that is new or moves, where it goes. Undefined if the edit does not fit earlier suggestions.
 * @param before the block before the edited ones.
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
    // Behind a new table, the text continues where it was before it.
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

/** A container has one type and one parent. Where these differ from those that the editor shows, it is another one. */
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

/** A new block follows the one before it, unless the container that is suggested for that cannot have it. */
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

/** The containers of a block behind another. In a suggested list, a split begins another item. */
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

/** A table lacks the cells of blocks that are only suggested to be in it. Editors show empty ones in their place. */
function addsCellToIncompleteTable(own: OwnFormatting, path: Path, shared: number): boolean {
  const table = path.findLastIndex(isTable)
  if (table < 0 || shared > table + 2) return false
  return own.blocksToMove().some(({ block, inside }) => {
    return inside[table]?.ref === path[table]?.ref && cellsAround(block).length < cellsAround({ inside }).length
  })
}

/** A path with the suggested containers in place of those that it shares with another block, if they correspond. */
function translated({ shown: from, accepted: to }: Destination, path: Path): Path {
  const depth = sharedDepth(from, path)
  if (depth <= sharedDepth(from, to)) return path
  const added = to.length - from.length
  if (added !== 0) {
    const isCarried = depth + added > 0 && hasSameTypes(from.slice(depth - 1), to.slice(depth - 1 + added))
    return isCarried ? [...to.slice(0, depth + added), ...path.slice(depth)] : path
  }
  // A new item or level of a list is of the suggested kind, too.
  const inner = path.slice(depth).map((wrapper) => {
    const model = from.findLastIndex(({ type }) => type === wrapper.type)
    const type = to[model]?.type ?? wrapper.type
    return type === wrapper.type || cellsAround({ inside: path }).includes(wrapper)
      ? wrapper
      : { ref: wrapper.ref, type, attrs: {} }
  })
  return [...to.slice(0, depth), ...inner]
}

/** Containers that an edit leaves as they are keep the type that is suggested for them. */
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

/** For a block that is already suggested to be in more or fewer containers. Of two moves that do not add up, the later one holds. */
function afterMove({ shown: from, accepted: to }: Destination, path: Path): Path | undefined {
  const areWrapped = [to, path].every((each) => sharedDepth(from, each) === from.length)
  if (path.slice(from.length).some(isTable) && areWrapped) return undefined
  if (hasSameTypes(to, path) || !areWrapped) return path
  if (!isItem(to.at(-1))) return [...to, ...path.slice(from.length)]
  // Another kind of list replaces the suggested one.
  return isItem(path.at(-1)) ? [...to.slice(0, -2), ...path.slice(from.length)] : path
}

function hasOneParentEach(paths: readonly Path[]): boolean {
  const links = paths.flatMap((path) => path.map(({ ref }, depth) => [ref, path[depth - 1]?.ref] as const))
  const parents = new Map(links)
  return links.every(([ref, parent]) => parents.get(ref) === parent)
}
