/** Computes small steps between old and new nodes, so that selections and decorations keep their positions. */
import { textDifference } from '@joinery/core'
import { diff } from '@joinery/core/internal/diff'
import { Fragment, Mark, type Node, Slice } from 'prosemirror-model'
import { ReplaceStep, type Step, Transform } from 'prosemirror-transform'
import { EMBED } from '../layout/units.ts'

/** Returns the steps that replace the nodes `old` at `from` with `next`. The resulting document must be valid. */
export function patch(doc: Node, from: number, old: Fragment, next: Fragment): readonly Step[] {
  if (old.eq(next)) return []
  for (const attempt of [patchContent, replaceDifference]) {
    const tr = new Transform(doc)
    try {
      attempt(tr, from, old, next)
      if (tr.doc.nodeSize - doc.nodeSize === next.size - old.size && hasAt(tr.doc, from, next)) return tr.steps
    } catch {
      // An intermediate document violated the schema. Retry with larger steps.
    }
  }
  return [replacement(from, from + old.size, next)]
}

function hasAt(doc: Node, position: number, { content }: Fragment): boolean {
  const $position = doc.resolve(position)
  return content.every((node, i) => $position.parent.maybeChild($position.index() + i)?.eq(node))
}

const replacement = (from: number, to: number, content: Fragment): Step =>
  new ReplaceStep(from, to, new Slice(content, 0, 0))

/** Patches the children from last to first, so that earlier positions stay valid. */
function patchContent(tr: Transform, at: number, old: Fragment, next: Fragment): void {
  if ((old.firstChild ?? next.firstChild)?.isInline) {
    patchText(tr, at, old, next)
    return
  }
  for (const { from, to, nextFrom, nextTo } of diff(old.content, next.content, (a, b) => a.eq(b)).reverse()) {
    const start = old.content.slice(0, from).reduce((sum, { nodeSize }) => sum + nodeSize, at)
    patchNodes(
      tr,
      start,
      Fragment.from(old.content.slice(from, to)),
      Fragment.from(next.content.slice(nextFrom, nextTo)),
    )
  }
}

/** Above this many nodes, replace them in a single step, because each step copies all siblings. */
const PAIRS_MAX = 300

function patchNodes(tr: Transform, at: number, old: Fragment, next: Fragment): void {
  if (old.childCount !== next.childCount || old.childCount > PAIRS_MAX) {
    replaceDifference(tr, at, old, next)
    return
  }
  let start = at + old.size
  for (let i = old.childCount - 1; i >= 0; i -= 1) {
    start -= old.child(i).nodeSize
    patchNode(tr, start, old.child(i), next.child(i))
  }
}

function patchNode(tr: Transform, at: number, old: Node, next: Node): void {
  if (old.isLeaf || next.isLeaf || !next.type.validContent(old.content)) {
    tr.step(replacement(at, at + old.nodeSize, Fragment.from(next)))
    return
  }
  if (!old.sameMarkup(next)) tr.setNodeMarkup(at, next.type, next.attrs, next.marks)
  patchContent(tr, at + 1, old.content, next.content)
}

/** Replaces from the first difference to the last in one step, so that the editor sees a real split or join. */
function replaceDifference(tr: Transform, at: number, old: Fragment, next: Fragment): void {
  const [start, ends] = [old.findDiffStart(next), old.findDiffEnd(next)]
  if (start === null || ends === null) return
  const overlap = Math.max(0, start - Math.min(ends.a, ends.b))
  const slice = tr.doc.copy(next).slice(start, ends.b + overlap)
  tr.step(new ReplaceStep(at + start, at + ends.a + overlap, slice))
}

/** Returns a string whose indices match positions. An inline node becomes a placeholder padded to its size. */
const textOf = ({ content }: Fragment): string =>
  content.map(({ text, nodeSize }) => text ?? EMBED.padEnd(nodeSize, '\0')).join('')

/** Splits text into code points, each with any trailing NUL padding. */
const charactersOf = (text: string): string[] => text.match(/.\0*/gsu) ?? []

function patchText(tr: Transform, at: number, old: Fragment, next: Fragment): void {
  const texts = [textOf(old), textOf(next)] as const
  const { start, end } = texts.some((text) => text.includes('\0')) ? { start: 0, end: 0 } : textDifference(...texts)
  const [before = [], after = []] = texts.map((text) => charactersOf(text.slice(start, text.length - end)))
  const offset = (characters: readonly string[], count: number): number =>
    start + characters.slice(0, count).join('').length
  for (const { from, to, nextFrom, nextTo } of diff(before, after).reverse()) {
    const inserted = next.cut(offset(after, nextFrom), offset(after, nextTo))
    tr.step(replacement(at + offset(before, from), at + offset(before, to), inserted))
  }
  patchMarks(tr, at, tr.doc.resolve(at).parent.content, next)
}

/** Updates marks and inline nodes to match `next`. `old` and `next` must already have the same text. */
function patchMarks(tr: Transform, at: number, old: Fragment, next: Fragment): void {
  next.forEach((child, offset) => {
    old.cut(offset, offset + child.nodeSize).forEach((node, inner) => {
      const [from, to] = [offset + inner, offset + inner + node.nodeSize]
      if (node.isText && child.isText) setMarks(tr, at + from, at + to, node.marks, child.marks)
      else if (!node.eq(child)) tr.step(replacement(at + from, at + to, next.cut(from, to)))
    })
  })
}

function setMarks(tr: Transform, from: number, to: number, old: readonly Mark[], next: readonly Mark[]): void {
  if (Mark.sameSet(old, next)) return
  for (const mark of old) if (!mark.isInSet(next)) tr.removeMark(from, to, mark)
  for (const mark of next) if (!mark.isInSet(old)) tr.addMark(from, to, mark)
}
