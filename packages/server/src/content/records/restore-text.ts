/** Restores a text to another version. Characters never move, so those in both versions are in the same order. */
import type { Text } from '@joinery/core'
import { presentIndices, reinstate } from '@joinery/core/internal'
import { rewriteText } from '@joinery/core/internal/diff'

/** A range where the texts differ: `present` at `from` in the target, and `wanted` at `to` in the source. */
interface Gap {
  readonly from: number
  readonly to: number
  readonly present: string
  readonly wanted: string
}

/** Returns the ranges in which two texts differ, in descending order of position. */
function gapsOf(target: Text, source: Text): Gap[] {
  const [now, then] = [target.toString(), source.toString()]
  const indices = presentIndices(target, source)
  const gaps: Gap[] = []
  let [end, wantedEnd] = [now.length, then.length]
  for (let to = then.length; to >= 0; to -= 1) {
    const index = to === 0 ? -1 : indices[to - 1]
    // Skip characters that are missing or out of order. Only restored copies can be out of order.
    if (index === undefined || index >= end || now[index] !== then[to - 1]) continue
    const [present, wanted] = [now.slice(index + 1, end), then.slice(to, wantedEnd)]
    if (present !== wanted) gaps.push({ from: index + 1, to, present, wanted })
    end = index
    wantedEnd = to - 1
  }
  return gaps
}

/** Whether most of the words to restore were already retyped. If so, rewriting them would displace concurrent edits. */
function isRetyped({ present, wanted }: Gap): boolean {
  const wordsOf = (text: string): string[] => text.match(/\S+/g) ?? []
  const [known, words] = [new Set(wordsOf(present)), wordsOf(wanted)]
  return words.filter((word) => known.has(word)).length > Math.max(2, words.length / 2)
}

/** Restores deleted characters in the same way as undo. */
export function reinstateText(target: Text, source: Text): void {
  const isWanted = new Uint8Array(source.length)
  for (const gap of gapsOf(target, source)) if (!isRetyped(gap)) isWanted.fill(1, gap.to, gap.to + gap.wanted.length)
  reinstate(target, source, (index) => isWanted[index] === 1)
}

/** Makes `target` equal to `source`. Characters are matched by id, and the ranges between them are diffed. */
export function restoreText(target: Text, source: Text, reinstates = false): void {
  if (target.toString() === source.toString()) return
  if (reinstates) reinstateText(target, source)
  for (const { from, present, wanted } of gapsOf(target, source)) rewriteText(target, from, present, wanted)
}
