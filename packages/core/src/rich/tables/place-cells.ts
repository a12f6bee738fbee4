/** Assigns non-overlapping areas to cells. Only empty cells are ever dropped. */
import { pushTo } from '../../lists.ts'
import type { Block } from '../blocks.ts'
import { type Area, byAxis, type Cell, COLUMNS, placeOf, placesIn, ROWS } from './grid.ts'
import { type Claim, isEmpty } from './lines.ts'

export interface JoinedBlock extends Block {
  /** Whether the block is displayed in a cell other than its own. */
  readonly isJoined?: boolean
}

const startOf = ({ lines }: Claim): Area['start'] => byAxis((axis) => lines[axis][0] as number)
const sizeOf = ({ lines }: Claim): number => lines[ROWS].length * lines[COLUMNS].length

function byPrecedence(a: Claim, b: Claim): number {
  const order = placeOf(...startOf(a)) - placeOf(...startOf(b)) || sizeOf(b) - sizeOf(a)
  return (
    order ||
    Number(isEmpty(a.cell)) - Number(isEmpty(b.cell)) ||
    (`${a.cell.wrapper.ref}` < `${b.cell.wrapper.ref}` ? -1 : 1)
  )
}

/** Merges each cell that starts inside another cell's area into that cell. */
function joined(claims: readonly Claim[]): Cell[] {
  const cells: Cell[] = []
  const members = new Map<number, Claim[]>()
  const owners = new Map<number, number>()
  for (const claim of claims.toSorted(byPrecedence)) {
    const { cell, lines } = claim
    const index = owners.get(placeOf(...startOf(claim))) ?? cells.length
    const owner = cells[index]
    const start = owner?.start ?? startOf(claim)
    const span = byAxis((axis) => Math.max(owner?.span[axis] ?? 1, (lines[axis].at(-1) as number) + 1 - start[axis]))
    pushTo(members, index, claim)
    cells[index] = { ...(owner ?? cell), start, span }
    for (const row of lines[ROWS]) for (const column of lines[COLUMNS]) owners.set(placeOf(row, column), index)
  }
  return cells.map((cell, index) => withContentOf(cell, members.get(index) as Claim[]))
}

/** Concatenates the content of merged cells row by row, as editors do. */
function withContentOf(owner: Cell, members: readonly Claim[]): Cell {
  if (members.length === 1) return owner
  const blocks = members
    .filter(({ cell }) => !isEmpty(cell))
    .sort((a, b) => startOf(a)[ROWS] - startOf(b)[ROWS])
    .flatMap(({ cell }) =>
      cell.blocks.map((block): JoinedBlock => ({ ...block, isJoined: cell.wrapper !== owner.wrapper })),
    )
  return blocks.length > 0 ? { ...owner, blocks } : owner
}

/** Maps grid positions to cells. A merged cell extends over inserted rows and columns but stops at non-empty cells. */
export function placeCells(claims: readonly Claim[]): Map<number, Cell> {
  const cells = joined(claims)
  const places = new Map(cells.filter((cell) => !isEmpty(cell)).map((cell) => [placeOf(...cell.start), cell]))
  for (const cell of cells) {
    const [top, left] = cell.start
    const isFree = (area: Area): boolean => placesIn(area).every((place) => (places.get(place) ?? cell) === cell)
    let height = 1
    let width = 0
    while (width < cell.span[COLUMNS] && isFree({ start: [top, left + width], span: [1, 1] })) width += 1
    while (height < cell.span[ROWS] && isFree({ start: [top + height, left], span: [1, width] })) height += 1
    const placed: Cell = { ...cell, span: [height, width] }
    for (const place of placesIn(placed)) places.set(place, placed)
  }
  return places
}
