/**
 * Suggestions are stored as ordinary formats: `+ID` covers a suggested insertion, `~ID` a deletion, and `*ID` a
 * formatting change. `*ID/N` is one part of a multi-part formatting change. Inserted text is already in the text.
 */

import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isArray, isObject } from '../../codec/json-shapes.ts'
import { idRuns } from '../../kernel/lists/id-runs.ts'
import * as $ from '../../kernel/members.ts'
import { SELF } from '../../kernel/site.ts'
import { pushTo } from '../../lists.ts'
import { shortName } from '../../types/new-ids.ts'
import { type Attributes, type NodeHead, readHead, type Wrapper } from '../blocks.ts'
import { FormatWriter } from '../format-writer.ts'
import type { Format } from '../formats.ts'
import { membersOf } from '../merge/attributes.ts'
import { FORMATTED, INSERTED, INSIDE, REMOVED, STRUCK } from '../names.ts'
import { RichIndex } from '../rich-index.ts'
import type { RichText } from '../rich-text.ts'
import type { Range } from '../runs.ts'
import { covers, joinRanges, rangesOf, suggestedCells } from '../suggested.ts'
import { type Label, readLabel } from '../tables/labels.ts'
import { suggestedLines } from '../tables/suggested-lines.ts'
import { makePath, type NamedWrapper, presentPath, readPath } from './containers.ts'

/** The stored value of a suggestion's format. */
export interface SuggestionValue {
  readonly by: string
  readonly atMs: number
  /** For a mark suggestion: the mark's name and new value. A null value removes the mark. */
  readonly mark?: string
  readonly value?: JsonValue
  /** The suggested block type and attributes. */
  readonly block?: NodeHead
  /** The mark or block as the author saw it. */
  readonly was?: JsonValue
  /** The suggested containers of the blocks, outermost first. */
  readonly inside?: readonly NamedWrapper[]
  /** Changes to the blocks' current containers. If set, `inside` is only a fallback for older releases. */
  readonly changes?: readonly ContainerChange[] | undefined
  /**
   * Set if the suggestion covers whole cells. `hasFirst` means that it also covers the text's first block. The range
   * cannot express that, because older clients cannot delete a range that starts at -1.
   */
  readonly cells?: { readonly hasFirst: boolean; readonly axis?: JsonValue }
}

/** One part of a suggestion: a value and the ranges that it applies to. */
export interface StoredPart {
  /** The format name: `+`, `~` or `*`, followed by the suggestion id. */
  readonly name: string
  readonly id: string
  readonly value: SuggestionValue
  readonly ranges: readonly Range[]
}

export interface ContainerChange {
  readonly ref: string
  /** The attributes that the author saw, and those that are suggested. */
  readonly was?: Attributes
  readonly attrs?: Attributes
  /** The rows and columns that the cell should span. */
  readonly label?: Label | undefined
}

/** Reads and writes the formats that store a rich text's suggestions. */
export class StoredSuggestions {
  /** The result of `storedView()`. All positions in this class are indices in the stored text. */
  readonly text: RichText
  readonly index: RichIndex
  readonly writer: FormatWriter

  constructor(text: RichText) {
    const { formats, newId } = text.parts
    this.text = text.parts.storedView()
    this.index = RichIndex.of(text.parts)
    this.writer = new FormatWriter(this.index, formats, newId, (name) => name === REMOVED)
  }

  /** Returns all pending suggestion parts, in text order. */
  parts(suggested: readonly Format[] = this.index.suggested): StoredPart[] {
    const byName = new Map<string, Format[]>()
    for (const format of suggested) pushTo(byName, format.name, format)
    const parts = [...byName].flatMap(([name, formats]): StoredPart[] => {
      const ranges = rangesOf(formats)
      const value = formats.map((format) => readValue(format.value)).find(Boolean)
      return ranges.length === 0 || !value ? [] : [{ name, id: name.slice(1).split('/')[0] as string, value, ranges }]
    })
    return parts.sort(byPlace)
  }

  /** Returns a function that looks up the current ranges of one suggestion part, without rereading all parts. */
  follow(): (name: string) => Range[] {
    const keys = new Map<string, string[]>()
    for (const { name, key } of this.index.suggested) pushTo(keys, name, key)
    return (name) => rangesOf(keys.get(name)?.flatMap((key) => this.index.formats.get(key) ?? []) ?? [])
  }

  /** Returns the suggested insertions and deletions that touch a range. Parts outside the range may be missing. */
  textAround({ start, end }: Range): StoredPart[] {
    const near = this.index.formats.over(start - 1, end + 1)
    return this.parts(near.filter(({ name }) => name[0] === INSERTED || name[0] === STRUCK))
  }

  /** Marks ranges of a suggestion as resolved. Text that its author adds concurrently remains a suggestion. */
  clear(name: string, ranges: readonly Range[]): void {
    for (const { start: from, end: to } of ranges) this.writer.add({ name, value: null, from, to })
  }

  /** Like `clear`, for text that stays. If another user deletes the text concurrently, either user can undo that. */
  keep(name: string, ranges: readonly Range[]): void {
    const { text } = this.text.parts
    const { inverses } = text[$.place].site
    for (const { start, end } of name[0] === FORMATTED ? [] : ranges) {
      let at = Math.max(0, start)
      const runs = idRuns(text, at, Math.min(end, text.length) - at).map(([id, size]) => {
        at += size
        return [id, size, at - size, text.slice(at - size, at)]
      })
      inverses?.push([text, ['insert', ...runs]])
    }
    this.clear(name, ranges)
  }

  /** Writes a suggestion over a range. Extends this replica's matching format if one touches the range. */
  write(name: string, value: SuggestionValue, from: number, to: number): void {
    const { site } = this.text.parts.text[$.place]
    const me = shortName(site.actors.id(SELF))
    const own = this.index.formats.over(from, to).find((format) => {
      return (
        format.name === name && format.key.endsWith(`.${me}`) && isSameJson(format.value, value as unknown as JsonValue)
      )
    })
    const range = { from: Math.min(from, own?.from ?? from), to: Math.max(to, own?.to ?? to) }
    this.writer.add({ name, value: value as unknown as JsonValue, ...range }, own?.key)
  }

  /** Moves the blocks in a range into containers. The range must include the first block's start marker. */
  putInto({ start: from, end: to }: Range, inside: readonly NamedWrapper[]): void {
    this.writer.write({ name: INSIDE, value: makePath(this.index.containers, inside) ?? null, from, to })
  }

  /** Returns the containers that blocks would have after being moved into `inside`. */
  pathOf(inside: readonly NamedWrapper[]): readonly Wrapper[] {
    return presentPath(this.index.containers, inside)
  }

  /** Deletes the cells of the given suggestions. A cell survives if others have typed in it. */
  deleteCells(parts: readonly StoredPart[]): void {
    if (parts.length === 0) return
    const { text, writer } = this
    const [blocks, names] = [text.blocks(), new Set(parts.map(({ name }) => name))]
    const formats = this.index.suggested.filter(({ name }) => names.has(name))
    const suggested = suggestedCells(formats, '')
    const { containers } = text.parts
    for (const key of suggested.flatMap((cells) => suggestedLines(containers, blocks, cells)))
      containers.setLww(key, true)
    const ranges = suggested.flatMap((cells) => cells.ranges)
    for (const block of blocks.filter(({ from }) => covers(ranges, from - 1)))
      writer.add({ name: REMOVED, value: `${block.inside.at(-1)?.ref ?? ''}`, from: block.from - 1, to: block.to })
    for (const { start, end } of joinRanges(parts.flatMap((part) => part.ranges)).reverse())
      text.delete(start, end - start)
  }

  /** Deletes text. Fully covered blocks are marked as deleted, so text typed in them concurrently stays separate. */
  delete(ranges: readonly Range[]): void {
    const { index, text, writer } = this
    for (const { start, end } of [...ranges].reverse()) {
      for (const { from, to } of index.blocks(index.blockAt(start), index.blockAt(end) + 1)) {
        if (from > start && to <= end) writer.write({ name: REMOVED, value: true, from: from - 1, to })
      }
      text.delete(start, end - start)
    }
  }
}

/** Sorts suggestion parts by position, then by time. */
function byPlace(a: StoredPart, b: StoredPart): number {
  const order = (a.ranges[0] as Range).start - (b.ranges[0] as Range).start || a.value.atMs - b.value.atMs
  return order || (a.name < b.name ? -1 : 1)
}

/** Parses a suggestion from untrusted data. Returns undefined if it is malformed. */
function readValue(value: JsonValue): SuggestionValue | undefined {
  const {
    by,
    atMs,
    mark,
    value: shall = null,
    block,
    inside,
    cells,
    changes,
    was,
  } = (value ?? {}) as { readonly [name: string]: JsonValue }
  if (typeof by !== 'string' || typeof atMs !== 'number') return undefined
  const [head, path] = [readHead(block), readPath(inside)]
  return {
    by,
    atMs,
    ...(typeof mark === 'string' && { mark, value: shall }),
    ...(was !== undefined && { was }),
    ...(head && { block: head }),
    ...(isObject(cells) && { cells: { ...cells, hasFirst: cells.hasFirst === true } }),
    ...(path && { inside: path, changes: readChanges(changes) }),
  }
}

/** Parses container changes from untrusted data, skipping malformed entries. */
export function readChanges(value: JsonValue | undefined): ContainerChange[] | undefined {
  if (!isArray(value)) return undefined
  return value
    .map(membersOf)
    .flatMap(({ ref, was, attrs, label }) =>
      typeof ref === 'string' ? { ref, was: membersOf(was), attrs: membersOf(attrs), label: readLabel(label) } : [],
    )
}
