/** Detects client changes to rich text that may need a repair if they are concurrent with an HTTP request. */
import type { ChangeHeader, Doc, Patch, RichText, Struct } from '@joinery/core'
import { isRichText, richTextOf } from '../rich-text/stored.ts'

/** The stored names of the formats that put a block into a container, move it, or delete it. */
const LAYOUT: readonly unknown[] = [':in', '@', '-']

const nameOf = ({ actor, first }: ChangeHeader): string => `${actor} ${first}`

export class RichTextWatch {
  /** Whether any change has edited a rich text. */
  sawEdits = false
  readonly #doc: Doc
  readonly #texts = new Map<string, Set<Struct>>()

  constructor(doc: Doc) {
    this.#doc = doc
  }

  /** Runs `apply` and records the rich text edits that it makes to the document. */
  during<R>(apply: () => R): R {
    const end = this.#doc.subscribe(({ header, patches }) => {
      if (header !== undefined) for (const patch of patches) this.#note(header, patch)
    })
    try {
      return apply()
    } finally {
      end()
    }
  }

  /** Returns the rich texts whose blocks a change rearranged, or none if no other change was concurrent. */
  textsOf(header: ChangeHeader): Struct[] {
    return [...(this.#texts.get(nameOf(header)) ?? [])]
  }

  #note(header: ChangeHeader, patch: Patch): void {
    const path = patch.type === 'insert' && patch.path.at(-1) === 'text' ? patch.path.slice(0, -1) : layoutPath(patch)
    const text = path && this.#doc.find(path)
    if (!isRichText(text)) return
    this.sawEdits = true
    if (this.#doc.heads().length === 1) return
    if (patch.type === 'insert' && isTyping(richTextOf(text as Struct), patch.index, `${patch.value}`)) return
    this.#texts.set(nameOf(header), (this.#texts.get(nameOf(header)) ?? new Set<Struct>()).add(text as Struct))
  }
}

/** Returns the path of the rich text if the patch changes its block layout, otherwise undefined. */
function layoutPath(patch: Patch): Patch['path'] | undefined {
  const isFormat = patch.type === 'set' && patch.path.at(-2) === 'formats' && Array.isArray(patch.value)
  return isFormat && LAYOUT.includes(patch.value[0]) ? patch.path.slice(0, -2) : undefined
}

/** Whether an insertion is plain typing: it adds no block, and is not in a deleted block. */
function isTyping(rich: RichText, position: number, units: string): boolean {
  if (units.includes('\n')) return false
  const index = rich.blockAt(Math.min(position + 1, rich.length))
  const blocks = rich.slice(Math.max(0, index - 1), index + 1)
  const [block, before] = blocks.reverse()
  // The first block has no marker, so if it was deleted, typing revives it inside its container.
  return block?.from === 0 ? block.inside.length === 0 : block?.from !== before?.to
}
