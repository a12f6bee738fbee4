/** Converts cells of a table to values. Rejects cells that are ambiguous or that a spreadsheet may have changed. */
import type { JsonValue } from '@joinery/core'
import { InexactNumberError, inexactNumber, isExactNumber, parseExactJson } from '@joinery/sync/exact-json'

/** The cell separator. It also hints at the number format: files with decimal commas are not comma-separated. */
export type Separator = ',' | ';' | '\t' | '|'

export class CellError extends Error {
  override readonly name = 'CellError'
}

const plain = /^[-+]?\d+(?:\.\d+)?$/
/** Matches numbers whose dots may be thousands separators: in some locales, 1.234 means 1234. */
const grouped = /^[-+]?\d{1,3}(?:\.\d{3})+$/
const commas = /^[-+]?\d+,\d+(?:e[-+]?\d+)?$/i
/** `1.14366E+19`: a long number that a spreadsheet has rounded. */
const shortened = /^[-+]?\d(?:[.,]\d+)?E\+\d+$/

/** Whether scientific notation spells out every integer digit: `8.192E+03` does, but `8.19E+03` may be rounded. */
function isExactExponent(text: string): boolean {
  const [, decimals = '', exponent] = /^[-+]?\d+(?:\.(\d+))?e([-+]?\d{1,3})$/i.exec(text) ?? []
  return exponent !== undefined && Number(exponent) <= decimals.length
}

/** Parses a numeric cell. Throws `CellError` if it is invalid, ambiguous or would lose precision. */
export function numberIn(cell: string, separator: Separator): number {
  const text = separator === ';' && commas.test(cell) ? cell.replace(',', '.') : cell
  if (isExactExponent(text)) return Number(text)
  if (!plain.test(text)) throw new CellError(`${JSON.stringify(cell)} is not a number (examples: 4, 1.5)`)
  if (separator !== ',' && grouped.test(cell)) {
    throw new CellError(
      `ambiguous number: ${JSON.stringify(cell)} could mean either ${cell.replaceAll('.', '')} or ${Number(cell)}`,
    )
  }
  if (!isExactNumber(text.replace('+', ''))) throw new CellError(inexactNumber(text))
  return Number(text)
}

/** Whether a cell looks like a quantity. Leading zeros, a plus sign or too many digits suggest a code instead. */
export function isQuantity(cell: string, separator: Separator): boolean {
  const text = separator === ';' ? cell.replace(',', '.') : cell
  return /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text) && isExactNumber(text)
}

/** Returns a text cell. Throws `CellError` if it looks like a number that a spreadsheet has rounded. */
export function textIn(cell: string): string {
  if (!shortened.test(cell)) return cell
  throw new CellError(
    `a spreadsheet has rounded a long number to ${cell}: format the column as text there, and save the file again`,
  )
}

/** Parses a JSON cell. Throws `CellError` if it is invalid or would lose precision. */
export function jsonIn(cell: string): JsonValue {
  try {
    return parseExactJson(cell)
  } catch (error) {
    if (error instanceof InexactNumberError) throw new CellError(error.message)
    throw new CellError(`${JSON.stringify(cell.slice(0, 100))} is not valid JSON (examples: 42, true, "text")`)
  }
}
