/**
 * Which times the server admits. A write is dated after those that its author has seen, so a time that is in the future
 * must never block later writes, however it got into the document.
 */
import { type ChangeHeader, type Doc, limits } from '@joinery/core'
import { latestMicrosOf } from '@joinery/core/internal'
import { SessionRefusal } from '@joinery/sync'

/** A clock that is ahead of the wall clock counts microseconds, also for changes that are not sent. */
const STEP_MICROS = 1000

/** Throws `clock_skew` if a change is ahead of both the server and the document. Its author can correct that time. */
export function checkTime(
  doc: Doc,
  { timeMicros }: ChangeHeader,
  { nowMs, driftMsMax }: { readonly nowMs: number; readonly driftMsMax: number },
): void {
  if (timeMicros <= (nowMs + driftMsMax) * 1000 || timeMicros <= latestMicrosOf(doc) + STEP_MICROS) return
  throw new SessionRefusal('clock_skew', `a change is timestamped more than ${driftMsMax} ms ahead of the server clock`)
}

/**
 * The limit for the times inside a change or snapshot, which their author cannot correct: an undo or a move keeps the
 * time of a wrong clock. It only leaves room for later writes, and grows, so that a write at the limit can be
 * overwritten.
 */
export const writeTimeMax = (nowMs: number): number => limits.timeMicrosMax + nowMs * 1000
