/** A word that exactly one edit writes. */
export type Mark = string

/** A field, or a field of a record, as one author sees it. */
export interface Content {
  /** The root field, followed by the record's mark and its field. */
  readonly path: readonly string[]
  /**
   * - `sequence`: marks keep their order.
   * - `collection`: marks have no order.
   * - `register`: a new mark replaces those that its author sees.
   * - `counter`: a collection whose marks are amounts.
   */
  readonly kind: 'sequence' | 'collection' | 'register' | 'counter'
  /** Whether its marks are records that a concurrent edit keeps from being deleted. */
  readonly keepsEdited?: boolean
  readonly marks: readonly Mark[]
  /** Those of its records that lack the name with which they were created. */
  readonly nameless?: readonly Mark[]
}

/** Content with the edits that its author can make. */
export interface Place extends Content {
  insert?(index: number, mark: Mark): void
  remove?(index: number): void
  move?(from: number, to: number): void
  /** Writes a whole value, as a form does. */
  rewrite?(marks: readonly Mark[]): void
}

export const nameOf = ({ path }: Content): string => path.join('/')

/** Finds the marks of steps in an encoded document or change. */
export const marksIn = (text: string): Mark[] => text.match(/mark\d{4}/g) ?? []
export const wordsOf = (text: string): Mark[] => text.split(/\s/).filter(Boolean)
export const sentenceOf = (marks: readonly Mark[]): string => marks.map((mark) => `${mark} `).join('')

/** Returns where a word begins, or the length of the text for the index after the last word. */
export const offsetOf = (text: string, index: number): number => [...text.matchAll(/\S+/g)][index]?.index ?? text.length

/** Returns what an author types to add a word. A merge can leave the last word without its space. */
export const keysFor = (text: string, index: number, mark: Mark): string =>
  /\S$/.test(text.slice(0, offsetOf(text, index))) ? ` ${mark} ` : `${mark} `

/** Returns a line that is equal for equal content. */
export function format(content: Content): string {
  const { kind, marks } = content
  return `${nameOf(content)}: ${(kind === 'sequence' ? marks : marks.toSorted()).join(' ')}`
}
