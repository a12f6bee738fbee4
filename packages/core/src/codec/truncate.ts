import { toWellFormed } from './utf8.ts'

/** The beginning of a text, well-formed and at most `unitsMax` UTF-16 units long. A surrogate pair is not cut in half. */
export function truncate(text: string, unitsMax: number): string {
  return toWellFormed(text.slice(0, unitsMax).replace(/[\ud800-\udbff]$/, ''))
}
