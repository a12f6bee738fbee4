/** Predicts whether a spreadsheet preserves a string when it opens and saves a CSV file. If unsure, assumes not. */

const formula = /^[-+=@'"]/
/** Where the list separator is not a comma, a spreadsheet ignores the quotes of a cell, and starts another here. */
const innerFormula = /[;\t\r\n][ "']*[-+=@]/
const errorValue = /^#(?:N\/?[AV]|[\p{L}/0]+[!?])$/iu
const truthValue = /^(?:true|false|wahr|falsch|vrai|faux|verdadero|verdadeiro|vero|falso|waar|onwaar)$/i
/** Integers that spreadsheets preserve. Longer ones are saved as `1.23457E+11`, and `1.5` may be read as a date. */
const shortInteger = /^(?:0|[1-9]\d{0,10})$/

const month = /^(?:jan|feb|mar|mär|mrz|apr|may|mai|jun|jul|aug|sep|oct|okt|nov|dec|dez)\p{L}*$/iu
const weekday = /^(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?$/i
/** Letters found in numbers and dates: exponents, ISO 8601 `T`/`Z`, AM/PM, ordinals, currencies, CJK date units. */
const numberPart = /^(?:e|t|z|[ap]m?|m|st|nd|rd|th|r|kr|zł|chf|eur|usd|gbp|[年月日時时分秒])$/iu

export function hidesFormula(text: string): boolean {
  return innerFormula.test(text)
}

export function survivesSpreadsheet(text: string): boolean {
  if (hidesFormula(text)) return false
  if (text !== text.trim() || formula.test(text) || errorValue.test(text) || truthValue.test(text)) return false
  return shortInteger.test(text) || !mayBeNumber(text)
}

/** Returns whether a spreadsheet might parse the text as a number, date or time, judging by its letters. */
function mayBeNumber(text: string): boolean {
  const words = text.match(/\p{L}+/gu) ?? []
  const isDate = (word: string): boolean => month.test(word) || weekday.test(word)
  if (!/\p{N}/u.test(text)) return words.length === 0 || (words.length === 1 && month.test(words[0] as string))
  // Names such as `t3` and `e2e` are safe, because no number begins with these letters.
  if (/^[etapm]\d/i.test(text)) return false
  return words.every((word) => isDate(word) || numberPart.test(word))
}
