/** Lowercases text, replacing the Greek final sigma so that a letter's position in its word does not matter. */
export function foldCase(text: string): string {
  const lower = text.toLowerCase()
  return lower.includes('ς') ? lower.replaceAll('ς', 'σ') : lower
}
