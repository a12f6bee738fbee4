/** The replacement of one range of text. Typing, pasting, deleting and autocorrection all reduce to this. */

/** How many characters before a caret identify its place. */
const CONTEXT_MAX = 32

export interface Edit {
  readonly at: number
  readonly removed: number
  readonly inserted: string
}

/**
 * Returns the edit that turns `before` into `after`, or undefined if they are equal. Never splits a surrogate pair.
 *
 * @param caret the caret offset in `after`. It resolves ambiguous diffs: text after the caret is presumed unchanged.
 */
export function editBetween(before: string, after: string, caret: number = after.length): Edit | undefined {
  if (before === after) return undefined
  const shorter = Math.min(before.length, after.length)
  // Fast path: the texts usually differ only at the caret.
  let suffix = Math.min(shorter, after.length - caret)
  if (!before.endsWith(after.slice(after.length - suffix))) suffix = 0
  let prefix = shorter - suffix
  if (!before.startsWith(after.slice(0, prefix))) prefix = 0
  // Core's `difference` would give the same result, but its callback makes these scans take twice as long.
  while (prefix < shorter - suffix && before[prefix] === after[prefix]) prefix += 1
  // Extend the common suffix, since the edit may end before the caret.
  while (suffix < shorter - prefix && before.at(-1 - suffix) === after.at(-1 - suffix)) suffix += 1
  if (isInPair(before, prefix)) prefix -= 1
  if (isInPair(before, before.length - suffix)) suffix -= 1
  const removed = before.length - suffix - prefix
  return {
    at: prefix,
    removed,
    // Replace lone surrogates, which a text cannot store.
    inserted: after.slice(prefix, after.length - suffix).replace(/\p{Surrogate}/gu, '\ufffd'),
  }
}

/** Whether a position is between the halves of a surrogate pair. */
function isInPair(text: string, position: number): boolean {
  return (text.codePointAt(position - 1) ?? 0) > 0xffff
}

export function applied(text: string, { at, removed, inserted }: Edit): string {
  return text.slice(0, at) + inserted + text.slice(at + removed)
}

/** Extends an edit of `text` to the whole words that it changes, as far as they lie within a range. */
export function widened(edit: Edit, text: string, [from = 0, to = 0]: readonly number[]): Edit {
  const after = applied(text, edit)
  const growth = after.length - text.length
  const isWord = (chars: string, at: number): boolean => /\S/.test(chars.charAt(at))
  let { at } = edit
  let end = at + edit.removed
  if (at < from || end > to) return edit
  if (isWord(text, end - 1) || isWord(after, end + growth - 1)) while (end < to && isWord(text, end)) end += 1
  if (isWord(text, at) || isWord(after, at)) while (at > from && isWord(text, at - 1)) at -= 1
  return { at, removed: end - at, inserted: after.slice(at, end + growth) }
}

/** Maps a position through an edit. A position inside the removed range moves to its start. */
export function moved(position: number, { at, removed, inserted }: Edit): number {
  if (position <= at) return position
  return position < at + removed ? at : position + inserted.length - removed
}

/** Like `moved`, for an edit that may span several changes. Inside it, looks for the text before the position. */
export function relocated(position: number, edit: Edit, before: string): number {
  const { at, removed, inserted } = edit
  for (let length = Math.min(position - at, CONTEXT_MAX); length > 0 && position < at + removed; length -= 1) {
    const found = inserted.lastIndexOf(before.slice(position - length, position), position - at - length)
    if (found >= 0) return at + found + length
  }
  return moved(position, edit)
}

/** Rebases an edit over concurrent edits. Removals are ordered last to first, so that their offsets stay valid. */
export function rebased(edit: Edit, over: readonly Edit[]): { readonly removals: Edit[]; readonly insertion: Edit } {
  let units = Array.from({ length: edit.removed }, (_, i) => edit.at + i)
  let { at } = edit
  for (const other of over) {
    const isLeft = (unit: number): boolean => unit < other.at || unit >= other.at + other.removed
    // Shift each remaining character past the concurrent edit.
    units = units.filter(isLeft).map((unit) => moved(unit + 1, other) - 1)
    at = moved(at, other)
  }
  const removals: Edit[] = []
  for (const unit of units) {
    const last = removals[0]
    if (last && last.at + last.removed === unit) removals[0] = { ...last, removed: last.removed + 1 }
    else removals.unshift({ at: unit, removed: 1, inserted: '' })
  }
  return { removals, insertion: { ...edit, at } }
}
