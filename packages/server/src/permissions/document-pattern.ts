/** Matches document ids against patterns, in which `*` matches zero or more characters, including slashes. */

export function matchesPattern(pattern: string, id: string): boolean {
  const [first = '', ...rest] = pattern.split('*')
  const last = rest.pop()
  if (last === undefined) return id === pattern
  if (!id.startsWith(first) || id.length < first.length + last.length || !id.endsWith(last)) return false
  // Matching each part at its first occurrence needs no backtracking. A regular expression could be quadratic.
  const end = id.length - last.length
  let at = first.length
  for (const part of rest) {
    const found = id.indexOf(part, at)
    if (found < 0 || found + part.length > end) return false
    at = found + part.length
  }
  return true
}
