/** Decides when the attribute values that plugins assign to blocks, such as ids, may be stored. */
import type { RichText } from '@joinery/core'
import { hasOnlySeed } from '@joinery/core/internal'

/** Whether a text is one empty paragraph, which may just mean that the server's copy has not arrived yet. */
const isBlank = (text: RichText): boolean => text.length === 0 && text.slice(0, 1)[0]?.type === 'paragraph'

export class PluginValues {
  /** Whether plugin values were left unstored because the document's initial content may yet be replaced. */
  #areHeld = false

  /** Whether to withhold plugin values: storing them could create the document or overwrite the server's values. */
  hold(text: RichText): boolean {
    const isSeed = hasOnlySeed(text)
    this.#areHeld ||= isSeed
    return isSeed || isBlank(text)
  }

  /** Whether to clear the withheld values from the editor. Plugins then reassign them, and that edit is stored. */
  release(text: RichText): boolean {
    if (!this.#areHeld || hasOnlySeed(text)) return false
    this.#areHeld = false
    return true
  }
}
