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

/** `107_374_182_400`: a number that a spreadsheet takes for text, and so cannot have changed. */
const underscored = /^(?=.*_)-?\d[\d_]*(?:\.\d[\d_]*)?(?:e[-+]?\d+)?$/
/** Starts like a number, and has nothing that other JSON values have. */
const numeric = /^[-+]?\d[-+\d_.,e]*$/i
/** `1e6` as a person writes it, and `1e+21` as JSON does. A spreadsheet writes neither, so they are not rounded. */
const writtenExponent = /^-?\d+(?:\.\d+)?e(?:\d+|\+(?:2[1-9]|[3-9]\d|\d{3}))$/
/** A spreadsheet saves at most this many characters of a number, and rounds away the rest. */
const KEPT_LENGTH_MAX = 11

/** Formats a number so that a spreadsheet keeps it and `numberIn` reads it. */
export function numberCell(value: number): string {
  const text = String(value)
  const [digits = '', exponent] = text.split('e')
  if (exponent !== undefined) return `${digits}_e${exponent}`
  return text.replace('-', '').length <= KEPT_LENGTH_MAX ? text : text.replaceAll(/\d(?=(?:\d{3})+(?!\d))/g, '$&_')
}

/** Whether scientific notation spells out every integer digit: `8.192E+03` does, but `8.19E+03` may be rounded. */
function isExactExponent(text: string): boolean {
  const [, decimals = '', exponent] = /^[-+]?\d+(?:\.(\d+))?e([-+]?\d{1,3})$/i.exec(text) ?? []
  return exponent !== undefined && Number(exponent) <= decimals.length
}

/** Parses a numeric cell. Throws `CellError` if it is invalid, ambiguous or would lose precision. */
export function numberIn(cell: string, separator: Separator): number {
  if (underscored.test(cell) || writtenExponent.test(cell)) return exactNumber(cell.replaceAll('_', ''))
  const text = separator === ';' && commas.test(cell) ? cell.replace(',', '.') : cell
  if (isExactExponent(text)) return exactNumber(text)
  refuseShortened(cell)
  if (!plain.test(text)) throw new CellError(`${JSON.stringify(cell)} is not a number (examples: 4, 1.5)`)
  if (separator !== ',' && grouped.test(cell)) {
    throw new CellError(
      `ambiguous number: ${JSON.stringify(cell)} could mean either ${cell.replaceAll('.', '')} or ${Number(cell)}`,
    )
  }
  return exactNumber(text)
}

function exactNumber(text: string): number {
  const value = Number(text)
  if (!Number.isFinite(value) || !isExactNumber(text.replace(/^\+/, ''))) throw new CellError(inexactNumber(text))
  return value
}

/** Whether a cell looks like a quantity. Leading zeros, a plus sign or too many digits suggest a code instead. */
export function isQuantity(cell: string, separator: Separator): boolean {
  const text = separator === ';' ? cell.replace(',', '.') : cell
  return /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text) && isExactNumber(text)
}

/** Returns a text cell. Throws `CellError` if it looks like a number that a spreadsheet has rounded. */
export function textIn(cell: string): string {
  refuseShortened(cell)
  return cell
}

function refuseShortened(cell: string): void {
  if (!shortened.test(cell)) return
  throw new CellError(
    `a spreadsheet has rounded a long number to ${cell}: format the column as text there, and save the file again`,
  )
}

/** Parses a JSON cell, whose number or truth value a spreadsheet may have respelt. Throws `CellError`. */
export function jsonIn(cell: string, separator: Separator): JsonValue {
  const text = cell.trim()
  if (numeric.test(text)) return numberIn(text, separator)
  if (/^(?:true|false)$/i.test(text)) return text.toLowerCase() === 'true'
  try {
    return parseExactJson(cell)
  } catch (error) {
    if (error instanceof InexactNumberError) throw new CellError(error.message)
    throw new CellError(`${JSON.stringify(cell.slice(0, 100))} is not valid JSON (examples: 42, true, "text")`)
  }
}
