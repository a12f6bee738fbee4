/** Many programs number the features of each file from 1, so equal ids do not show that two features are the same. */
import { canonicalJson } from '../../codec/canonical-json.ts'
import { isSameJson } from '../../codec/difference.ts'
import { refuse } from '../../errors.ts'
import { sharesPlace } from './match.ts'
import type { Feature } from './types.ts'

/**
 * Throws `CORE_VALUE_INVALID` if a file would overwrite several features with which it shares only row numbers.
 * @param stored for each feature of the file, the stored one that it was matched with.
 */
export function requireRelated(file: readonly Feature[], stored: readonly (Feature | undefined)[]): void {
  const first = Number(file[0]?.id)
  if ((first !== 0 && first !== 1) || file.some(({ id }, i) => `${id}` !== `${first + i}`)) return
  const pairs = file.flatMap((feature, i) => (stored[i] ? [[stored[i], feature] as const] : []))
  const isInPlace = ([a, b]: (typeof pairs)[number]) => isSameJson(a.geometry, b.geometry) || sharesPlace(a, b)
  if (pairs.length < 2 || pairs.some(isInPlace) || sharesNames(pairs)) return
  refuse(
    'CORE_VALUE_INVALID',
    `the file would overwrite ${pairs.length} features with which it shares only the ids ${first}, ${first + 1} and so on: ` +
      'to add its features, give them another layer; to replace the stored ones, use set, --replace or PUT',
  )
}

/** A column may repeat the row numbers, counted from either 0 or 1. */
const isRowNumber = (value: unknown, id: Feature['id']): boolean =>
  typeof value !== 'object' && Math.abs(Number(value) - Number(id)) <= 1

/** Whether most pairs agree in a property value that no other feature of the file has, such as a name. */
function sharesNames(pairs: readonly (readonly [stored: Feature, filed: Feature])[]): boolean {
  const cellsOf = ({ id, properties }: Feature): string[] =>
    Object.entries(properties ?? {}).flatMap((cell) => (isRowNumber(cell[1], id) ? [] : canonicalJson(cell)))
  const holders = Map.groupBy(
    pairs.flatMap(([, filed]) => cellsOf(filed)),
    (cell) => cell,
  )
  const named = pairs.filter(([stored, filed]) => {
    const before = new Set(cellsOf(stored))
    return cellsOf(filed).some((cell) => holders.get(cell)?.length === 1 && before.has(cell))
  })
  return 2 * named.length >= pairs.length
}
