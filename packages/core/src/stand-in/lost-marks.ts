/** The ordinary writes that keep edits in their place, although the block or node around them is lost. */
import type { Container } from '../kernel/container.ts'
import type { Target } from '../kernel/repetition.ts'
import * as tags from '../types/tag-numbers.ts'
import { markBlocks } from './lost-blocks.ts'
import { placeNodes } from './lost-nodes.ts'
import { containerAt, type Loss, Outline } from './outline.ts'

/** @param container one of the document that still has the lost changes. */
export function lostMarks(container: Container, edited: Outline, loss: Loss): Outline {
  const marks = new Outline(edited.step, edited.tag)
  for (const [name, child] of edited.children) {
    const inner = child.children.size > 0 && containerAt(container, child, loss.site)
    if (inner) marks.children.set(name, lostMarks(inner, child, loss))
  }
  if (edited.tag === tags.struct) markBlocks(container as unknown as Target, marks, loss)
  if (edited.tag === tags.tree) placeNodes(container, edited, marks, loss)
  return marks
}
