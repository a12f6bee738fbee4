import { keysIn, localTexts } from '../local-write-ahead.ts'

/** `edits` and `updates` belong to a database of formats 1 to 4, and the others to one of format 5. */
const KINDS = ['edits', 'updates', 'page-edits', 'page-updates', 'page-ends'] as const

/** Returns the keys that earlier releases have left in `localStorage`. Each goes on with the JSON of `[scope, id]`. */
export function earlierKeys(name: string, kinds: readonly (typeof KINDS)[number][] = KINDS): string[] {
  const texts = localTexts()
  return texts ? kinds.flatMap((kind) => keysIn(texts, `joinery-${kind}:${name}/["`).sort()) : []
}

/** The key prefix that marks a storage as imported while earlier tabs were open. The storage's name follows. */
export const BESIDE = 'joinery-beside:'

export function besideKeys(): string[] {
  const texts = localTexts()
  return texts ? keysIn(texts, BESIDE) : []
}
