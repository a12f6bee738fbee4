/** Types shared by editor bindings and the code that turns their edits into suggestions. */

import type { PlacedBlock } from '../blocks.ts'
import type { RichText } from '../rich-text.ts'
import type { NamedWrapper } from './containers.ts'
import type { EditorSchema } from './editor-schema.ts'

/** A pair of corresponding positions in the current and the wanted blocks, next to unchanged content. */
export interface Cut {
  /** The position in the current blocks. */
  readonly present: Place
  /** The corresponding position in the wanted blocks. */
  readonly wanted: Place
}

/** A position relative to the first edited block. Offset 0 precedes the block's start marker and type. */
export interface Place {
  /** The index of the block, counted from the first edited one. */
  readonly block: number
  /** The position within that block. */
  readonly offset: number
}

/** How an editor's edit was recorded as a suggestion, so that the editor can adjust its view. */
export interface Replaced {
  /** The new caret position; undefined if only formatting changed. */
  readonly caret: number | undefined
  /** The range that the editor removed, but that remains in the text as a suggested deletion. */
  readonly hidden?: { readonly from: number; readonly to: number }
  /** The sorted indices of the blocks that the editor removed, but that remain in the text. */
  readonly hiddenBlocks?: readonly number[]
  /** Whether the edit was split into pieces. If so, `caret` is the stored index that corresponds to `caretAfter`. */
  readonly isDivided?: boolean
  /** If the edit was refused, the reason to show to the user. */
  readonly refused?: string
}

/** What an editor knows about an edit that is to be recorded as a suggestion. */
export interface ReplaceOptions {
  /** The first changed position, if known. */
  readonly at?: number | undefined
  /** The caret before the edit, if nothing was selected. Distinguishes backward from forward deletion. */
  readonly caret?: number | undefined
  /** Whether the editor supports a node or mark type. Unsupported types are not treated as deleted. */
  readonly knows: (type: string) => boolean
  /** The points at which the edit can be split. By default, the whole changed range is replaced. */
  readonly cuts?: readonly Cut[]
  /** The caret's position in the wanted blocks, used when the edit is split. */
  readonly caretAfter?: Place | undefined
  /** The editor's schema constraints. By default, everything is allowed. */
  readonly schema?: EditorSchema
}

/** A block and the containers to move it into. */
export interface SurroundedBlock {
  /** The block to move. */
  readonly block: PlacedBlock
  /** Its new containers, outermost first. */
  readonly inside: readonly NamedWrapper[]
}

/** The basic edits of `Suggesting`, from which a replacement is composed. */
export interface SuggestedEdits extends Pick<RichText, 'insert' | 'mark' | 'setBlocks'> {
  delete(position: number, count: number): number
  putInto(blocks: readonly SurroundedBlock[]): void
  hasInserted(block: Pick<PlacedBlock, 'from'>): boolean
}
