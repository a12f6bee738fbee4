/**
 * Suggestions as they are stored: formats of the text like all others, with the name `+ID` over what is suggested for insertion, `~ID` over what is to be deleted,
 * and `*ID` over what is to be formatted. `*ID/N` is one of several parts that are formatted together. The text that is suggested for insertion is in the text already.
 */

import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isObject } from '../../codec/json-shapes.ts'
import * as $ from '../../kernel/members.ts'
import { SELF } from '../../kernel/site.ts'
import { pushTo } from '../../lists.ts'
import { shortName } from '../../types/new-ids.ts'
import { type NodeHead, readHead, type Wrapper } from '../blocks.ts'
import { FormatWriter } from '../format-writer.ts'
import type { Format } from '../formats.ts'
import { homeOf } from '../gaps.ts'
import { FORMATTED, INSERTED, INSIDE, REMOVED, STRUCK } from '../names.ts'
import { RichIndex } from '../rich-index.ts'
import type { RichText } from '../rich-text.ts'
import type { Range } from '../runs.ts'
import { covers, joinRanges, rangesOf, suggestedCells } from '../suggested.ts'
import { suggestedLines } from '../tables/suggested-lines.ts'
import { type ContainerChange, readChanges } from './container-changes.ts'
import { makePath, type NamedWrapper, presentPath, readPath } from './containers.ts'

/** What is stored for a suggestion. */
export interface SuggestionValue {
  readonly by: string
  readonly atMs: number
  /** Of formatting: the name of the mark, and what it shall be; null takes it away. */
  readonly mark?: string
  readonly value?: JsonValue
  /** What the blocks shall be. */
  readonly block?: NodeHead
  /** The mark or block as the author saw it. */
  readonly was?: JsonValue
  /** In which containers they shall stand, the outermost first. */
  readonly inside?: readonly NamedWrapper[]
  /** Replaces `inside` if the blocks stay in their containers. */
  readonly changes?: readonly ContainerChange[] | undefined
  /** Set for whole cells. `hasFirst` stands for a range from -1, which released clients cannot delete. */
  readonly cells?: { readonly hasFirst: boolean; readonly axis?: JsonValue }
}

/** A part of a suggestion: what it says about some of the text. */
export interface StoredPart {
  /** `+`, `~` or `*`, and the id. */
  readonly name: string
  readonly id: string
  readonly value: SuggestionValue
  readonly ranges: readonly Range[]
}

/** The formats of a rich text that are suggestions. */
export class StoredSuggestions {
  /** Its positions are the indices of the stored text, as all in this class. */
  readonly text: RichText
  readonly index: RichIndex
  readonly writer: FormatWriter

  constructor(text: RichText) {
    const { formats, newId } = text.parts
    this.text = text.parts.storedView()
    this.index = RichIndex.of(text.parts)
    this.writer = new FormatWriter(this.index, formats, newId, (name) => name === REMOVED)
  }

  /** All that is not settled, in the order of the text. */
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

  /** Returns a function that finds the present ranges of a part, without reading all the others again. */
  follow(): (name: string) => Range[] {
    const keys = new Map<string, string[]>()
    for (const { name, key } of this.index.suggested) pushTo(keys, name, key)
    return (name) => rangesOf(keys.get(name)?.flatMap((key) => this.index.formats.get(key) ?? []) ?? [])
  }

  /** The insertions and deletions in and beside a range. Their ranges are only complete there. */
  textAround({ start, end }: Range): StoredPart[] {
    const near = this.index.formats.over(start - 1, end + 1)
    return this.parts(near.filter(({ name }) => name[0] === INSERTED || name[0] === STRUCK))
  }

  /** Says that a part of a suggestion is settled. Text that its author adds to it at the same time is not. */
  clear(name: string, ranges: readonly Range[]): void {
    for (const { start: from, end: to } of ranges) this.writer.add({ name, value: null, from, to })
  }

  /** The same of text that stays. If somebody else deletes it at the same time, undo brings it back, as it does for them. */
  keep(name: string, ranges: readonly Range[]): void {
    const { text } = this.text.parts
    const { inverses } = text[$.place].site
    for (const { start, end } of name[0] === FORMATTED ? [] : ranges) {
      let at = Math.max(0, start)
      const runs = text[$.idRuns](at, Math.min(end, text.length) - at).map(([id, size]) => {
        at += size
        return [id, size, at - size, text.slice(at - size, at)]
      })
      inverses?.push([text, ['insert', ...runs]])
    }
    this.clear(name, ranges)
  }

  /** Extends a suggestion that this replica has written, or writes another one with the same name. */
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

  /** Puts the blocks of a range, which begins with the border before them, into containers. */
  putInto({ start: from, end: to }: Range, inside: readonly NamedWrapper[]): void {
    this.writer.write({ name: INSIDE, value: makePath(this.index.containers, inside) ?? null, from, to })
  }

  /** The containers around blocks that are put into some. */
  pathOf(inside: readonly NamedWrapper[]): readonly Wrapper[] {
    return presentPath(this.index.containers, inside)
  }

  /** Deletes suggested cells. What others have typed in one keeps that cell. */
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
      writer.add({ name: REMOVED, value: homeOf(block), from: block.from - 1, to: block.to })
    for (const { start, end } of joinRanges(parts.flatMap((part) => part.ranges)).reverse())
      text.delete(start, end - start)
  }

  /** Deletes text, and whole blocks as blocks: what others write in them at the same time stays in blocks of its own. */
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

/** At one place the earlier one comes first. */
function byPlace(a: StoredPart, b: StoredPart): number {
  const order = (a.ranges[0] as Range).start - (b.ranges[0] as Range).start || a.value.atMs - b.value.atMs
  return order || (a.name < b.name ? -1 : 1)
}

/** Undefined for what is no suggestion, as anybody may have written anything. */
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
