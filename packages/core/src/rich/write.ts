/** The entry point for programs that write a new version of a whole rich text. */
import type { Block } from './blocks.ts'
import type { BlockMatch } from './plan.ts'
import { editTables, overrideLabels } from './tables/edit.ts'
import type { StoredBlocks } from './tables/view.ts'

/** Makes a text equal to `wanted`. Matched blocks keep their identity, as do the rows and columns of tables. */
export function writeBlocks(text: StoredBlocks, wanted: readonly Block[], match: BlockMatch): void {
  const present = text.blocks()
  editTables(text, present, wanted, () => text.replace(0, present.length, wanted, { match }))
  overrideLabels(text)
}
