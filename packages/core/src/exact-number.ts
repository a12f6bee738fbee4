/** Detects integer literals that lose precision when parsed: JavaScript rounds integers beyond 2^53. */

const integer = /^-?\d+(?:\.0+)?$/

export function isExactNumber(digits: string): boolean {
  return !integer.test(digits) || digits.length < 16 || String(Number(digits)) === digits.replace(/\.0+$/, '')
}
