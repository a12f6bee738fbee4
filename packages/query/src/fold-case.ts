/**
 * Lowercases text and composes its accents. Replaces the Greek final sigma, so that a letter's position in its word
 * does not matter.
 */
export function foldCase(text: string): string {
  const lower = text.toLowerCase()
  return /[^\0-\u02ff]/.test(lower) ? lower.normalize().replaceAll('ς', 'σ') : lower
}
