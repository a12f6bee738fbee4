/** A schema of format 2 diffs texts by words even while its document has format 1, as it does before the first sync. */
import { textChanges } from '../diff/text.ts'
import type { TextChange } from '../diff/words.ts'
import type { Container, ContainerSite } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { formatIn } from '../rich/units.ts'

/** The documents of format 1 that are edited with a schema of format 2. */
export const awaitingFormat: WeakSet<ContainerSite> = /* @__PURE__ */ new WeakSet()

export const diffsWords = (text: Container): boolean => formatIn(text) === 2 || awaitingFormat.has(text[$.place].site)

export const diff = (text: Container, before: string, after: string): TextChange[] | undefined =>
  diffsWords(text) ? textChanges(before, after, formatIn(text)) : undefined
