/** Suggested in-place changes to a container: new attributes, or merging or splitting a table cell. */
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import type { PlacedBlock } from '../blocks.ts'
import { type Block, headOf, isSameHead, unitsOf, type Wrapper } from '../blocks.ts'
import { membersOf } from '../merge/attributes.ts'
import { RichIndex } from '../rich-index.ts'
import type { RichText } from '../rich-text.ts'
import { cellsAround, gridsIn, spanOf } from '../tables/grid.ts'
import { chooseLabel, writeLabels } from '../tables/label-writer.ts'
import type { PreviewedCell } from '../tables/labels.ts'
import { labelIn } from '../tables/lines.ts'
import { acceptedValue } from './accepted.ts'
import { isItem, type NamedWrapper, nameContainers, withoutChangedIds } from './containers.ts'
import { isMove, type OwnFormatting } from './own-formatting.ts'
import { withBorder } from './ranges.ts'
import type { ContainerChange, SuggestionValue } from './stored.ts'
import type { SurroundedBlock } from './types.ts'

/** A block with container changes. Older releases ignore `changes` and move the block into `inside` instead. */
interface ChangedBlock extends SurroundedBlock {
  readonly changes: readonly ContainerChange[]
}

/** Returns an edit's in-place container changes, or an empty array if the edit also changes anything else. */
export function containerChanges(
  text: RichText,
  present: readonly PlacedBlock[],
  wanted: readonly Block[],
): ChangedBlock[] {
  return isSameJson(outlineOf(present), outlineOf(wanted))
    ? attributeChanges(text, present, wanted)
    : spanChanges(text, present, wanted)
}

/** Returns a comparable form of blocks that omits container attributes. */
const outlineOf = (blocks: readonly Block[]): JsonValue =>
  blocks.map((block) => [headOf(block), block.runs, block.inside.map(({ ref, type }) => `${ref} ${type}`)]) as JsonValue

function attributeChanges(
  { parts }: RichText,
  present: readonly PlacedBlock[],
  wanted: readonly Block[],
): ChangedBlock[] {
  const renewed = withoutChangedIds(
    RichIndex.of(parts).containers,
    wanted.map(({ inside }) => inside),
  )
  const paths = nameContainers(
    renewed.map((path) => ({ present: undefined, wanted: path })),
    parts.newId,
  )
  return present.flatMap((block, i) => {
    const inside = paths[i] as NamedWrapper[]
    const changes = block.inside.flatMap((former, depth) => {
      const next = inside[depth] as Wrapper
      return isSameHead(former, next) ? [] : { ref: `${former.ref}`, was: former.attrs ?? {}, attrs: next.attrs ?? {} }
    })
    return changes.length > 0 ? { block, inside, changes } : []
  })
}

const cellsIn = (blocks: readonly Block[]): Map<unknown, Wrapper> =>
  new Map(blocks.flatMap(cellsAround).map((cell) => [cell.ref, cell]))

/** Returns the total area and the text of the cells. Merging or splitting cells changes neither. */
const contentOf = (blocks: readonly Block[]): JsonValue => [
  Array.from(cellsIn(blocks).values(), spanOf).reduce((sum, [height, width]) => sum + height * width, 0),
  blocks.map(unitsOf).filter(Boolean).sort(),
]

function spanChanges(text: RichText, present: readonly PlacedBlock[], wanted: readonly Block[]): ChangedBlock[] {
  const former = cellsIn(present)
  const [resized, another] = [...cellsIn(wanted).values()].filter(
    (cell) => !isSameJson(spanOf(cell), spanOf(former.get(cell.ref) ?? cell)),
  )
  if (!resized || another || !isSameJson(contentOf(present), contentOf(wanted))) return []
  return gridsIn(text.blocks()).flatMap((grid) => {
    const cell = grid.isWhole && grid.cells.find(({ wrapper }) => wrapper.ref === resized.ref)
    if (!cell) return []
    const label = labelIn(writeLabels(text.parts.containers, grid), { start: cell.start, span: spanOf(resized) })
    return (cell.blocks as PlacedBlock[]).map((block) => ({
      block,
      inside: block.inside.map((each) => (each.ref === resized.ref ? resized : each)) as NamedWrapper[],
      changes: [{ ref: `${resized.ref}`, label }],
    }))
  })
}

/** Combines container changes with the same user's earlier suggestions for those containers. */
export function suggestContainerChanges(own: OwnFormatting, changed: readonly ChangedBlock[]): void {
  const id = own.newId()
  const earlierOf = (block: PlacedBlock): readonly ContainerChange[] => own.at(block, hasChanges)?.value.changes ?? []
  const isRepeated = changed.every(({ block, changes }) =>
    changes.every((change) => isToggle(change) && earlierOf(block).some((each) => isSameChange(each, change))),
  )
  for (const { block, inside, changes } of changed) {
    const earlier = earlierOf(block)
    const all = isRepeated
      ? earlier.filter((each) => !changes.some((change) => isSameChange(each, change)))
      : [...earlier.filter((each) => !changes.some((change) => overrides(change, each))), ...changes]
    own.takeBack(withBorder(block), hasChanges)
    if (all.length > 0) own.write(id, withBorder(block), { inside, changes: all })
    const move = own.at(block, isMove)
    if (move?.value.inside) {
      const made = isRepeated ? changes.map(reversed) : changes
      own.takeBack(withBorder(block), isMove)
      own.write(move.id, withBorder(block), { inside: withChanges(block.inside, move.value.inside, made) })
    }
  }
}

/** Carries suggested attribute changes over from a block's current containers to their replacements in `path`. */
export function withChanges(
  present: readonly Wrapper[],
  path: readonly NamedWrapper[],
  changes: readonly ContainerChange[],
): readonly NamedWrapper[] {
  // Outer containers may have been added or removed, so align the paths at the innermost one.
  const added = path.length - present.length
  return path.map((wrapper, depth) => {
    const former = present[depth - added]
    if (former?.type !== wrapper.type && (added !== 0 || isItem(wrapper))) return wrapper
    const attrs = changes
      .filter(({ ref, label }) => ref === former?.ref && !label)
      .reduce((sum, { was = {}, attrs = {} }) => membersOf(acceptedValue(sum, was, attrs)), wrapper.attrs ?? {})
    return { ...wrapper, attrs }
  })
}

export const hasChanges = ({ changes }: SuggestionValue): boolean => changes !== undefined

const reversed = ({ ref, was = {}, attrs = {} }: ContainerChange): ContainerChange => ({ ref, was: attrs, attrs: was })

const changedNames = ({ was = {}, attrs = {} }: ContainerChange): string[] =>
  Object.keys({ ...was, ...attrs }).filter((name) => !isSameJson(was[name] ?? null, attrs[name] ?? null))

/** Whether a change flips a single boolean attribute, such as a task's checkbox. */
function isToggle(change: ContainerChange): boolean {
  const [name, another] = changedNames(change)
  return name !== undefined && !another && typeof (change.attrs?.[name] ?? change.was?.[name]) === 'boolean'
}

const isSameChange = (a: ContainerChange, b: ContainerChange): boolean => overrides(a, b) && overrides(b, a)

function overrides(later: ContainerChange, earlier: ContainerChange): boolean {
  if (later.ref !== earlier.ref || !later.label !== !earlier.label) return false
  return changedNames(earlier).every((name) => changedNames(later).includes(name))
}

export function changedContainer(
  present: PreviewedCell,
  { ref, was = {}, attrs = {}, label }: ContainerChange,
): PreviewedCell {
  if (present.ref !== ref) return present
  return {
    ...present,
    attrs: membersOf(acceptedValue(present.attrs ?? {}, was, attrs)),
    chosen: label ?? present.chosen,
  }
}

/** Applies a suggested container change. Cell merges and splits take effect when the table is next laid out. */
export function acceptChange({ parts }: RichText, change: ContainerChange): void {
  const { containers } = RichIndex.of(parts)
  const [present, parent] = containers.around(change.ref).toReversed()
  if (!present) return
  if (change.label) chooseLabel(parts.containers, present, change.label)
  else containers.update(present.ref, changedContainer(present, change), parent?.ref)
}
