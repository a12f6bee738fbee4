/**
 * Combines spans into maximal runs. Spans can be shorter: an id with several right children ends its span, and adjacent
 * spans are not always merged. Runs depend only on the state, so equal states have equal bytes.
 */
import { PARENT_ACTOR, RIGHT, SIDE, type Spans } from './spans.ts'

/** Receives a run of ids. Parent and side describe the first id; each later id is its predecessor's right child. */
export type RunVisitor = (
  actor: number,
  counter: number,
  count: number,
  deleted: boolean,
  parentActor: number,
  parentCounter: number,
  side: 0 | 1,
) => void

/** Visits the run that starts at offset `from` in a span, up to counter `last`. Returns the run's last span. */
export function visitRun(spans: Spans, row: number, from: number, last: number, visit: RunVisitor): number {
  const { cells } = spans
  const actor = spans.actor(row)
  const deleted = spans.weight(row) === 0
  let end = row
  for (
    let following = spans.next(row);
    spans.follows(following, end) &&
    spans.counter(following) <= last &&
    (spans.weight(following) === 0) === deleted &&
    spans.isImplied(following);
    following = spans.next(following)
  ) {
    end = following
  }
  const counter = spans.counter(row) + from
  const count = Math.min(spans.counter(end) + spans.count(end), last + 1) - counter
  if (from > 0) visit(actor, counter, count, deleted, actor, counter - 1, RIGHT)
  else {
    const side = cells[row + SIDE] as 0 | 1
    visit(actor, counter, count, deleted, cells[row + PARENT_ACTOR]!, spans.parentCounter(row), side)
  }
  return end
}
