/** Prefixes for listing the records of all documents, and parsers for their names, which `records.ts` makes. */

/** What the names of the records of all documents of a tenant begin with. */
export function recordPrefix(tenant: string): string {
  return `client/doc/${JSON.stringify([tenant]).slice(0, -1)},`
}

/** The same for all people but the first who use a device in this tenant. */
export function scopePrefix(tenant: string): string {
  return `client/doc/${JSON.stringify([`${tenant}\n`]).slice(0, -2)}`
}

/** The same of their parked edits. */
export function allParkedPrefix(tenant: string): string {
  return `client/parked/${JSON.stringify([tenant]).slice(0, -1)},`
}

/** The document that a record or parked edits are of. */
export function documentOf(name: string): string {
  return keyOf(name)[1]
}

/** For whom a record is kept. */
export function scopeOf(name: string): string {
  return keyOf(name)[0]
}

function keyOf(name: string): readonly [scope: string, id: string] {
  return JSON.parse(name.slice(name.indexOf('['), name.lastIndexOf(']') + 1)) as readonly [string, string]
}
