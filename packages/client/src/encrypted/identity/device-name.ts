/** Names a device after its browser and system. The server sees the name, so it has no versions or models. */

/** In each table the first match counts, because user agents also name what they are derived from. */
const BROWSERS = { Edge: /Edg\w*\//, Opera: /OPR\//, Firefox: /Firefox|FxiOS/, Chrome: /Chrom|CriOS/, Safari: /Safari/ }
const SYSTEMS = {
  iPhone: /iPhone/,
  iPad: /iPad/,
  Android: /Android/,
  ChromeOS: /CrOS/,
  Windows: /Windows/,
  macOS: /Macintosh/,
  Linux: /Linux/,
}

export function defaultDeviceName(nodeId: string, userAgent: string = globalThis.navigator?.userAgent ?? ''): string {
  const names = [BROWSERS, SYSTEMS].flatMap(
    (table) => Object.entries(table).find(([, pattern]) => pattern.test(userAgent))?.[0] ?? [],
  )
  return names.join(' on ') || nodeId
}
