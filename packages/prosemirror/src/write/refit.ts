/** Reapplies the intent of a formatting step after remote changes altered the structure it was made for. */
import type { Node } from 'prosemirror-model'
import {
  AddMarkStep,
  AttrStep,
  findWrapping,
  liftTarget,
  RemoveMarkStep,
  ReplaceAroundStep,
  type Step,
  type Transform,
} from 'prosemirror-transform'

export interface Range {
  readonly from: number
  readonly to: number
}

/** Returns the range that a step formats, or undefined for an unknown kind of step. */
export function targetOf(step: Step): Range | undefined {
  if (step instanceof AddMarkStep || step instanceof RemoveMarkStep || step instanceof ReplaceAroundStep) return step
  return step instanceof AttrStep ? { from: step.pos, to: step.pos + 1 } : undefined
}

/** Reapplies a step to `range`, the current position of its target. Returns whether that succeeded. */
export function refit(tr: Transform, step: Step, range: Range): boolean {
  if (step instanceof AddMarkStep) tr.addMark(range.from, range.to, step.mark)
  else if (step instanceof RemoveMarkStep) tr.removeMark(range.from, range.to, step.mark)
  else return step instanceof ReplaceAroundStep && refitBlocks(tr, step, range)
  return true
}

function refitBlocks(tr: Transform, step: ReplaceAroundStep, { from, to }: Range): boolean {
  const count = tr.steps.length
  const { content, openStart, openEnd } = step.slice
  const added: Node | null = openStart + openEnd === 0 ? content.firstChild : null
  const inside: number[] = []
  tr.doc.nodesBetween(from, to, ({ isTextblock }, pos) => void (isTextblock && inside.push(pos + 1)))
  const blocks = tr.doc.resolve(inside[0] ?? from).blockRange(tr.doc.resolve(inside.at(-1) ?? to))
  if (added?.isTextblock) tr.setBlockType(from, to, added.type, added.attrs)
  else if (blocks && added && step.from === step.gapFrom) {
    const wrapping = findWrapping(blocks, added.type, added.attrs)
    if (wrapping) tr.wrap(blocks, wrapping)
  } else if (blocks && content.size === 0) {
    const depth = liftTarget(blocks)
    if (depth !== null) tr.lift(blocks, depth)
  }
  return tr.steps.length > count
}
