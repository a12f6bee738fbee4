/** Computes a request's insertions, deletions and moves, as positions in the current text. */
import type { Block } from '@joinery/core'
import { isBlank, isCode, sharedDepth } from './block-kinds.ts'
import { contentOf, type Line, NONE, range } from './flat-text.ts'
import { followers } from './followers.ts'
import type { Versions } from './versions.ts'
import type { Wrappers } from './wrappers.ts'

/** The index of a character in the sent text, or a moved line of the current text. */
export type Insertion = number | Line

export interface Edits {
  readonly deleted: ReadonlySet<number>
  /** Insertions, keyed by the index of the preceding character; `NONE` for the start of the text. */
  readonly inserted: ReadonlyMap<number, readonly Insertion[]>
  readonly moved: ReadonlySet<Line>
  /** Maps each character of the current text to its index in the sent text, or to `NONE` if it is absent there. */
  readonly kept: Int32Array
}

export function editsOf(versions: Versions, wrappers: Wrappers): Edits {
  const { shown, sent, current } = versions
  const kept = new Int32Array(current.length).fill(NONE)
  const isKept = new Uint8Array(shown.length)
  for (let unit = 0; unit < sent.length; unit += 1) {
    const was = versions.sentInShown(unit)
    const now = versions.shownInCurrent(was)
    if (was !== NONE) isKept[was] = 1
    if (now !== NONE) kept[now] = unit
  }
  const deleted = new Set<number>()
  for (const line of shown.lines) deleteIn(versions, line, (unit) => isKept[unit] === 1, deleted)
  for (const unit of leftovers(versions, kept)) deleted.add(unit)
  keepMarkers(versions, deleted, kept)
  return { deleted, kept, ...insertions(versions, wrappers, deleted) }
}

/**
 * Returns the indices in `base` that a range of `shown` represents, such as a mention rendered as its label.
 * @param from the start of the range. The preceding character must exist in `base` or be a block marker.
 */
function hiddenBy(versions: Versions, from: number, to: number): number[] {
  const before = versions.shownInBase(from - 1)
  if (before === NONE) return []
  const { end } = versions.base.lineAt(before)
  const after = to < versions.shown.lineAt(from - 1).end ? versions.shownInBase(to) : end
  return range(before + 1, Math.max(before + 1, after))
}

/** Returns the ranges of a rendered line that have no counterpart in the stored text (`base`). */
function standIns(versions: Versions, line: Line): number[][] {
  const stretches: number[][] = []
  for (const unit of contentOf(line)) {
    if (versions.shownInBase(unit) !== NONE) continue
    if (stretches.at(-1)?.at(-1) === unit - 1) stretches.at(-1)?.push(unit)
    else stretches.push([unit])
  }
  return stretches
}

const hiddenIn = (versions: Versions, units: readonly number[]): number[] =>
  hiddenBy(versions, units[0] as number, (units.at(-1) as number) + 1)

function deleteIn(versions: Versions, line: Line, isKept: (unit: number) => boolean, deleted: Set<number>): void {
  const units = range(line.start, line.end)
  const gone = units.filter((unit) => !isKept(unit))
  if (gone.length === 0) return
  const marker = versions.shownInBase(line.start)
  const isWhole = gone.length === units.length && marker !== NONE
  const hidden = standIns(versions, line)
    .flatMap((stretch) => (stretch.some(isKept) ? [] : hiddenIn(versions, stretch)))
    .concat(isWhole ? contentOf(versions.base.lineAt(marker)) : [])
  for (const unit of [...gone.map((each) => versions.shownInBase(each)), ...hidden]) {
    deleted.add(versions.baseInCurrent(unit))
  }
  // Keep the marker of a deleted block if others have typed in it, so that their text stays a separate block.
  const now = versions.baseInCurrent(marker)
  if (isWhole && now !== NONE && contentOf(versions.current.lineAt(now)).some((unit) => !deleted.has(unit))) {
    deleted.delete(now)
  }
  deleted.delete(NONE)
}

/**
 * Returns the unrendered characters to delete from `current`. Deleting a space also deletes the spaces collapsed into
 * it. Converting a block to code deletes its hidden content, as code blocks allow no nodes and show every space.
 */
function leftovers(versions: Versions, kept: Int32Array): number[] {
  const { base, shown, sent } = versions
  const beforeHidden = range(1, shown.length).filter(
    (unit) => versions.shownInBase(unit + 1) !== versions.shownInBase(unit) + 1,
  )
  return beforeHidden.flatMap((unit) => {
    if (shown.runAt(unit) === undefined || versions.shownInBase(unit) === NONE) return []
    if (versions.shownInBase(unit + 1) === NONE && shown.runAt(unit + 1) !== undefined) return []
    const hidden = hiddenBy(versions, unit + 1, unit + 1)
    const now = kept[versions.shownInCurrent(unit)] ?? NONE
    const isInCode = now !== NONE && isCode(sent.lineAt(now).block) && !isCode(shown.lineAt(unit).block)
    const isSpaceGone = now === NONE && shown.text[unit] === ' '
    const gone = hidden.filter((each) => isInCode || (isSpaceGone && base.text[each] === ' '))
    return gone.map((each) => versions.baseInCurrent(each)).filter((each) => each !== NONE)
  })
}

/** Whether to skip a line when joining blocks. True for blank lines absent from `sent`, such as an unrendered video. */
export const isPassed = (line: Line, kept: Int32Array): boolean => kept[line.start] === NONE && isBlank(line.block)

/** Keeps a deleted block marker if its remaining text would otherwise be joined to a block without text. */
function keepMarkers({ current }: Versions, deleted: Set<number>, kept: Int32Array): void {
  let takesText = false
  for (const line of current.lines) {
    if (deleted.has(line.start) && !takesText && contentOf(line).some((unit) => !deleted.has(unit))) {
      deleted.delete(line.start)
    }
    if (!deleted.has(line.start) && !isPassed(line, kept)) takesText = line.end > line.start + 1
  }
}

function insertions(
  versions: Versions,
  wrappers: Wrappers,
  deleted: ReadonlySet<number>,
): Pick<Edits, 'inserted' | 'moved'> {
  const { shown, sent, current } = versions
  const inserted = new Map<number, Insertion[]>()
  const moved = new Set<Line>()
  const anchors = anchorsOf(versions)
  const anchorOf = (unit: number): number => anchors[versions.sentInShown(unit)] ?? NONE
  const lastKept = new Map<Line, number>()
  for (let unit = 0; unit < sent.length; unit += 1) {
    if (anchorOf(unit) !== NONE) lastKept.set(current.lineAt(anchorOf(unit)), anchorOf(unit))
  }
  // Insert replacement text where the replaced text was, after any content that was not rendered.
  const placeAfter = (unit: number): number => {
    const next = versions.sentInShown(unit) + 1
    const now = versions.shownInCurrent(next)
    const isReplaced = shown.runAt(next) !== undefined && sent.runAt(unit + 1) !== undefined && deleted.has(now)
    return isReplaced && versions.isAfterHidden(next) ? now - 1 : anchorOf(unit)
  }
  const insert = (after: number, insertion: Insertion): void => {
    if (!inserted.get(after)?.push(insertion)) inserted.set(after, [insertion])
  }
  /** Records the insertions in a line, and returns the anchor for the next line. */
  const insertUnits = (line: Line, from: number): number => {
    const units = range(line.start, line.end)
    let anchor = from
    // The block was deleted concurrently, so recreate it for the text that the author added.
    if (!isNew(line.start) && units.some(isNew) && units.every((unit) => anchorOf(unit) === NONE)) {
      insert(anchor, line.start)
    }
    for (const unit of units) {
      if (isNew(unit)) insert(anchor, unit)
      else if (anchorOf(unit) !== NONE) anchor = placeAfter(unit)
    }
    return anchor
  }
  const isNew = (unit: number): boolean => versions.sentInShown(unit) === NONE
  // The insertion points after the last unmoved line and after the last moved line.
  let [anchor, movedAnchor] = [NONE, NONE]
  for (const line of sent.lines) {
    const sources = new Set<Line>()
    for (let unit = line.start; unit < line.end; unit += 1)
      if (anchorOf(unit) !== NONE) sources.add(current.lineAt(anchorOf(unit)))
    const path = wrappers.stored(line.block.inside)
    // Insert a new block after all current content of the previous block, including concurrent additions.
    const isAtEnd = anchor !== NONE && lastKept.get(current.lineAt(anchor)) === anchor
    if (isAtEnd && (sources.size === 0 || versions.isMoved(line))) {
      const last = current.lineAt(anchor)
      const isBeside = line.block.inside.some(({ ref }) => ref === sent.lines[line.index - 1]?.block.inside.at(-1)?.ref)
      const passed = followers(versions, last, (added, depth) => sharedDepth(path, added) < depth)
      anchor = (isBeside || last.block.inside.length === 0 ? last : (passed.at(-1) ?? last)).end - 1
    }
    if (!versions.isMoved(line)) {
      anchor = insertUnits(line, anchor)
      continue
    }
    // Do not move a line that was concurrently joined to another block.
    const isJoined = !isNew(line.start) && anchorOf(line.start) === NONE
    // When an item's last line moves within its list, also move the items added concurrently after it.
    const open = sharedDepth(line.block.inside, sent.lines[line.index + 1]?.block.inside ?? [])
    const takes = (added: Block['inside'], depth: number): boolean => open <= depth && sharedDepth(path, added) >= depth
    for (const source of isJoined ? [] : sources) {
      for (const each of moved.has(source) ? [] : [source, ...followers(versions, source, takes)]) {
        insert(anchor, each)
        moved.add(each)
      }
    }
    movedAnchor = insertUnits(line, sources.size === 0 && !isNew(line.start) ? anchor : movedAnchor)
  }
  return { inserted, moved }
}

/** Maps each index in `shown` to its insertion anchor: the index in `current` that new text should follow. */
function anchorsOf(versions: Versions): Int32Array {
  const anchors = new Int32Array(versions.shown.length).map((_, unit) => versions.shownInCurrent(unit))
  for (const stretch of versions.shown.lines.flatMap((line) => standIns(versions, line))) {
    const last = versions.baseInCurrent(hiddenIn(versions, stretch).at(-1) ?? NONE)
    for (const unit of stretch) anchors[unit] = last
  }
  return anchors
}
