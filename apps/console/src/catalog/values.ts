/** Converts between metadata values and typed text: JSON if the text is valid JSON, otherwise the text itself. */

/**
 * Only a number in its shortest form becomes a number: the version 1.10 stays text, and so does a number that would
 * lose digits.
 */
export function valueIn(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text)
    if (typeof value === 'number') return String(value) === text.trim() ? value : text
    return losesDigits(text) ? text : value
  } catch {
    // What is not JSON is meant as text.
    return text
  }
}

/** Whether a number inside an object or a list would lose digits. Text in quotes is ignored. */
function losesDigits(text: string): boolean {
  const long = text.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"/g, '').match(/(?<![\d.])\d{16,}(?![\d.])/g) ?? []
  return long.some((digits) => String(Number(digits)) !== digits)
}

const control = /\p{Cc}/u

/** The text to type for a value. A text that would be read as something else is put in quotes. */
export function typed(value: unknown): string {
  const isPlain = typeof value === 'string' && valueIn(value) === value && !control.test(value)
  return isPlain ? value : JSON.stringify(value)
}
