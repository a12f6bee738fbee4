/** Tracks local edits that need a follow-up fix if they collide with a concurrent edit. */
import type { RichText } from '@joinery/core'
import { Joins, partsOf, restoreMarker } from '@joinery/core/internal'
import type { Schema } from 'prosemirror-model'

type Repair = (text: RichText) => void

export class Repairs {
  joins: Joins = new Joins()
  #units: object | undefined

  /** Returns the repairs that are now needed. Each is returned only once. */
  takeDue(shown: RichText, { nodes }: Schema): Repair[] {
    this.#follow(shown)
    const markers = this.joins.takeObstructed(shown, (type) => nodes[type]?.isLeaf ?? false)
    return [...markers.map((id) => (text: RichText) => restoreMarker(text, id))]
  }

  /** Forgets all edits after a reset, because the new text may not know their characters. */
  #follow(rich: RichText): void {
    const { text } = partsOf(rich)
    if (text !== (this.#units ?? text)) this.joins = new Joins()
    this.#units = text
  }
}
