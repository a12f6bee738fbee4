/** Truncates to a well-formed string of at most `unitsMax` UTF-16 units, without splitting a surrogate pair. */
export function truncate(text: string, unitsMax: number): string {
  return text
    .slice(0, unitsMax)
    .replace(/[\ud800-\udbff]$/, '')
    .toWellFormed()
}
