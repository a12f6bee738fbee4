/** Decides when the values that plugins give to blocks, such as ids, may be stored. */
import type { RichText } from '@joinery/core'
import { hasOnlySeed } from '@joinery/core/internal'

/** A blank text may simply not have been received from the server yet. */
const isBlank = (text: RichText): boolean => text.length === 0 && text.slice(0, 1)[0]?.type === 'paragraph'

export class PluginValues {
  /** Whether the editor has values that were not stored, because the text may be replaced. */
  #areHeld = false

  /** Returns whether to withhold values, because they would create the document or overwrite the server's. */
  hold(text: RichText): boolean {
    const isSeed = hasOnlySeed(text)
    this.#areHeld ||= isSeed
    return isSeed || isBlank(text)
  }

  /** Whether to remove the held values from the editor now. Their plugins then set them again, and they are stored. */
  release(text: RichText): boolean {
    if (!this.#areHeld || hasOnlySeed(text)) return false
    this.#areHeld = false
    return true
  }
}
