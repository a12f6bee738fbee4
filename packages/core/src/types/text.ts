/**
 * Text: a sequence of UTF-16 code units for collaborative editing, in Fugue order (Weidner and Kleppmann, "The art of the fugue", 2023).
 *
 * For users: `insert`, `delete`; positions count UTF-16 units as in a JavaScript string, and never fall inside a surrogate
 * pair. Conflicts: concurrent runs at one place stand one after the other, never interleaved, whether typed forwards or
 * backwards; an insertion into text that another replica deletes survives. Space: the visible text, and a few numbers per run of
 * ids, deleted ones included. Left out: marks (bold, links).
 */

import type { Actor } from '../causality/actor.ts'
import { textDifference } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { Reader } from '../codec/reader.ts'
import { isWellFormed, toWellFormed } from '../codec/utf8.ts'
import { readWtf8, writeWtf8 } from '../codec/wtf8.ts'
import { refuse } from '../errors.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { type Decoder, type Encoder, emit } from '../kernel/container.ts'
import { loadEncoded } from '../kernel/frame.ts'
import * as $ from '../kernel/members.ts'
import { Ordered } from '../kernel/ordered.ts'
import type { Source } from '../kernel/pending-runs.ts'
import type { Restored } from '../kernel/restored.ts'
import { readTyped, writeTyped } from '../kernel/runs.ts'
import { SELF } from '../kernel/site.ts'
import { UnitBuffer } from '../kernel/unit-buffer.ts'
import type { Sequence } from '../sequence/sequence.ts'
import * as tags from './tag-numbers.ts'

/** Number of edits after which a string is copied into a `UnitBuffer`, where an edit costs only what it changes. */
const STRING_EDITS_MAX = 4

/** The upper six bits of the halves of a surrogate pair. */
const HIGH = 0xd800 >>> 10
const LOW = 0xdc00 >>> 10

/** Follows what a text shows. */
export interface TextObserver {
  inserted(position: number, text: string): void
  deleted(position: number, count: number): void
  /** Copies of deleted units have come, which take their place. */
  copied(): void
  /** Everything may have changed. */
  cleared(): void
}

export class Text extends Ordered<string> {
  /** @internal */
  readonly [$.tag]: number = tags.text
  #observer: TextObserver | undefined = undefined
  /** The text as a string: until it was edited a few times, and after it was read as a whole. */
  #whole: string | undefined
  #stringEdits = 0
  /** The text in the bytes of a loaded state, until it is needed. */
  #unread: Reader | undefined
  /** The units, after some edits. */
  #edited: UnitBuffer | undefined

  /** @deprecated Not part of the public API. */
  get observer(): TextObserver | undefined {
    return this.#observer
  }

  set observer(observer: TextObserver | undefined) {
    this.#observer = observer
  }

  /** Loads what `encode` wrote; the actor continues it. */
  static decode(bytes: Uint8Array, actor: Actor): Text {
    return loadEncoded(new Text(actor), bytes)
  }

  /**
   * Inserts text before the unit at a position. O(log n + length).
   * Throws `CORE_POSITION_INVALID` outside the text or inside a surrogate pair, `CORE_VALUE_INVALID` for a lone surrogate.
   */
  insert(position: number, text: string): void {
    this.#checkText(text)
    this[$.checkRange](position, 0)
    this.#checkBoundary(position)
    if (text === '') return
    this[$.touch]()
    this[$.insertIds](position, text.length)
    this[$.insertContent](position, text, 0, text.length)
  }

  /**
   * Inserts text after the unit with an id, which may be deleted, or at the start for undefined. Answers the ids of the new units. Throws `CORE_POSITION_INVALID` for an id that is not known here, or is the first half of a surrogate pair.
   */
  insertAfter(id: string | undefined, text: string): string[] {
    this.#checkText(text)
    if (id !== undefined) this.#checkBoundary(this.resolveCursor(`<${id}`))
    return this[$.insertBehind](id, text, text.length)
  }

  #checkText(text: string): void {
    if (!isWellFormed(text)) refuse('CORE_VALUE_INVALID', 'not well-formed text')
  }

  /** Deletes `count` units from a position on. O(log n + runs). Throws `CORE_POSITION_INVALID`. */
  delete(position: number, count: number): void {
    this[$.checkRange](position, count)
    this.#checkBoundary(position)
    this.#checkBoundary(position + count)
    if (count === 0) return
    this[$.touch]()
    this[$.deleteRange](position, count)
  }

  /** Adds text at the end. */
  append(text: string): void {
    this.insert(this.length, text)
  }

  /** Replaces the whole text. The start and the end that stay the same are kept, with what others type in them. */
  set(text: string): void {
    this.#checkText(text)
    const { start, end } = textDifference(this.toString(), text)
    this.delete(start, this.length - start - end)
    this.insert(start, text.slice(start, text.length - end))
  }

  /** The index of a unit; undefined when it is deleted or unknown. O(log n). */
  positionOf(id: string): number | undefined {
    return this[$.placeOfId](id)
  }

  /** The ids of the units, and the copies that replace deleted ones. @deprecated Not part of the public API. */
  get units(): { readonly sequence: Sequence; readonly copies: Restored } {
    return { sequence: this[$.sequence], copies: this[$.restored] }
  }

  /** @internal */
  protected override [$.copiesChanged](): void {
    this.#observer?.copied()
  }

  /** The units, to be edited. */
  #units(): UnitBuffer {
    this.#edited ??= new UnitBuffer(this.#wholeText() ?? '')
    return this.#edited
  }

  /** The text as a string, if there is one. */
  #wholeText(): string | undefined {
    if (this.#unread !== undefined) {
      const { bytes, at, end } = this.#unread
      // With a new reader, so that damaged text is refused again the next time.
      this.#whole = new Reader(bytes, at, end).string(Number.MAX_SAFE_INTEGER, readWtf8)
      this.#unread = undefined
    }
    return this.#whole
  }

  #checkBoundary(position: number): void {
    if (this.#edited?.ascii) return
    if (this.#isInsidePair(position)) refuse('CORE_POSITION_INVALID', `${position} is inside a surrogate pair`)
  }

  #isInsidePair(position: number): boolean {
    if (position === 0 || position >= this.length || this.#unitAt(position) >>> 10 !== LOW) return false
    return this.#unitAt(position - 1) >>> 10 === HIGH
  }

  #unitAt(position: number): number {
    return this.#edited?.unit(position) ?? (this.#wholeText() as string).charCodeAt(position)
  }

  /**
   * Deletes the unit with an id, and the other half of a surrogate pair with it. Answers whether it was there. Throws
   * `CORE_POSITION_INVALID` for an unknown id.
   */
  override deleteById(id: string): boolean {
    const position = this.positionOf(id)
    if (position === undefined) return super.deleteById(id)
    const isSecond = this.#isInsidePair(position)
    this.delete(isSecond ? position - 1 : position, isSecond || this.#isInsidePair(position + 1) ? 2 : 1)
    return true
  }

  /** The string, if this edit is cheaper on a string than on units. */
  #editedString(): string | undefined {
    if (!FAST_PATHS || this.#edited !== undefined) return undefined
    const whole = this.#wholeText() ?? ''
    if (whole === '') this.#stringEdits = 0
    return this.#stringEdits++ < STRING_EDITS_MAX ? whole : undefined
  }

  /** Text from a position to before another, as `String.prototype.slice`. */
  slice(from = 0, to: number = this.length): string {
    const whole = this.#wholeText()
    if (whole !== undefined) return whole.slice(from, to)
    return this.#edited?.slice(this[$.clamped](from), this[$.clamped](to)) ?? ''
  }

  /** The whole text. If concurrent edits have split a surrogate pair, U+FFFD replaces the rest of it. */
  override toString(): string {
    this.#whole ??= this.slice()
    return toWellFormed(this.#whole)
  }

  toJSON(): string {
    return this.toString()
  }

  /** @internal */
  override [$.clear](): void {
    this.#observer?.cleared()
    super[$.clear]()
    this.#edited = undefined
    this.#stringEdits = 0
    this.#whole = undefined
    this.#unread = undefined
  }

  /** @internal */
  protected [$.insertContent](position: number, content: string, offset: number, count: number): void {
    const whole = this.#editedString()
    if (whole !== undefined) {
      const inserted = content.slice(offset, offset + count)
      this.#whole = whole === '' ? inserted : whole.slice(0, position) + inserted + whole.slice(position)
    } else {
      this.#units().insert(position, content, offset, count)
      this.#whole = undefined
    }
    this.#observer?.inserted(position, content.slice(offset, offset + count))
    if (this[$.place].site.patches !== undefined) this.#tellInsert(position, content, offset, count)
  }

  /** @internal */
  protected override [$.loadContent](content: string, count: number): void {
    this.#unread = undefined
    this.#edited = undefined
    this.#stringEdits = 0
    this.#whole = content
    this.#observer?.cleared()
    if (this[$.place].site.patches !== undefined) this.#tellInsert(0, content, 0, count)
  }

  #tellInsert(position: number, content: string, offset: number, count: number): void {
    const value = content.slice(offset, offset + count)
    emit(this, (path) => ({ type: 'insert', path, index: position, value }))
  }

  /** @internal */
  protected [$.deleteContent](position: number, count: number): void {
    this.#observer?.deleted(position, count)
    const whole = this.#editedString()
    if (whole !== undefined) this.#whole = whole.slice(0, position) + whole.slice(position + count)
    else {
      this.#units().delete(position, count)
      this.#whole = undefined
    }
  }

  /** @internal */
  protected [$.copyContent](position: number, count: number): JsonValue {
    return this.slice(position, position + count)
  }

  /** @internal */
  protected [$.pasteContent](copied: JsonValue, behind: number | undefined): number {
    const text = copied as string
    return this[$.insertBehindSlot](behind, text, text.length)
  }

  /** @internal */
  protected [$.writePlaced]({ writer }: Encoder, from: number, count: number): void {
    if (this.#edited?.write(writer, from, count) !== true) writer.string(this.slice(from, from + count), writeWtf8)
  }

  /** @internal */
  protected [$.writeContent](out: Encoder, sources: readonly Source<string>[]): void {
    const [only] = sources
    if (sources.length === 1 && only !== undefined && only.content === undefined) {
      this[$.writePlaced](out, only.from, only.count)
      return
    }
    const texts = sources.map(({ content, from, count }) => (content ?? this).slice(from, from + count))
    out.writer.string(texts.join(''), writeWtf8)
  }

  /** @internal */
  protected override [$.passContent]({ reader }: Decoder): void {
    this.#observer?.cleared()
    const from = reader.at
    reader.skip(reader.varint())
    this.#unread = new Reader(reader.bytes, from, reader.at)
  }

  /** @internal */
  protected override [$.writeTyped](out: Encoder, counter: number): boolean {
    const position = this[$.sequence].typedAt(SELF, counter)
    const unit = position < 0 || this.#edited === undefined ? 128 : this.#edited.unit(position)
    if (unit > 127) return false
    writeTyped(out, unit, counter)
    return true
  }

  /** @internal */
  protected override [$.joinTyped](input: Decoder): boolean {
    const counter = input.first
    const unit = readTyped(input.reader, counter)
    if (unit < 0 || unit > 127) return false
    const position = this[$.sequence].extend(input.author as number, counter)
    if (position < 0) return false
    this[$.insertContent](position, String.fromCharCode(unit), 0, 1)
    return true
  }

  /** @internal */
  protected [$.readContent]({ reader }: Decoder, count: number): string {
    const text = reader.string(Number.MAX_SAFE_INTEGER, readWtf8)
    if (text.length !== count) reader.invalid('not as announced')
    return text
  }
}
