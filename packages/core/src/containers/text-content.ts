/** The content of a text, and its edits by position. `text.ts` adds the separators around replaced words. */

import { packDot } from '../causality/dot.ts'
import { textDifference } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { Reader } from '../codec/reader.ts'
import { isWellFormed } from '../codec/utf8.ts'
import { readWtf8, writeWtf8 } from '../codec/wtf8.ts'
import { refuse } from '../errors.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { type Decoder, type Encoder, emit } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { formatElementIds, parseElementId } from '../kernel/lists/element-id.ts'
import type { Source } from '../kernel/lists/pending-runs.ts'
import type { Restored } from '../kernel/lists/restored.ts'
import { Revocable } from '../kernel/lists/revocable.ts'
import { readTyped, writeTyped } from '../kernel/lists/runs.ts'
import { UnitBuffer } from '../kernel/lists/unit-buffer.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import * as tags from '../kernel/tags.ts'
import { explain } from '../platform/platform.ts'
import { readPlainRow } from '../revocable/mark-codec.ts'
import type { Sequence } from '../sequence/sequence.ts'

/** After this many edits the string is copied into a `UnitBuffer`, where edits do not copy the whole text. */
const STRING_EDITS_MAX = 4

/** The upper six bits of high and low surrogates. */
const HIGH = 0xd800 >>> 10
const LOW = 0xdc00 >>> 10

// V8 does not cache `super[symbol]`, so the methods that run on every key call their base directly.
const base = Revocable.prototype

/** Observes changes to the visible text. */
export interface TextObserver {
  /** Called when `text` was inserted at `position`. */
  inserted(position: number, text: string): void
  /** Called when `count` UTF-16 code units were deleted at `position`. */
  deleted(position: number, count: number): void
  /** Called when undo has replaced deleted characters with copies. */
  copied(): void
  /** Called when the state is discarded or reloaded, so the whole text may have changed. */
  cleared(): void
}

export abstract class TextContent extends Revocable<string> {
  /** @internal */
  readonly [$.tag]: number = tags.text
  #observer: TextObserver | undefined = undefined
  /** The text as a string. Set during the first few edits, and cached by `toString`. */
  #whole: string | undefined
  #stringEdits = 0
  /** The encoded text of a loaded state, until it is first needed. */
  #unread: Reader | undefined
  /** The edit buffer, used after `STRING_EDITS_MAX` edits. */
  #edited: UnitBuffer | undefined

  /** @internal */
  get observer(): TextObserver | undefined {
    return this.#observer
  }

  /** @internal */
  set observer(observer: TextObserver | undefined) {
    this.#observer = observer
  }

  /**
   * Inserts text at a position. O(log n + length). Throws `CORE_POSITION_INVALID` if the position is out of range or
   * inside a surrogate pair, and `CORE_VALUE_INVALID` if the text has a lone surrogate.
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
   * Inserts text after a code unit, which may be deleted, or at the start if `id` is undefined. Returns the new ids.
   * Throws `CORE_POSITION_INVALID` if the id is unknown or is the first half of a surrogate pair.
   */
  insertAfter(id: string | undefined, text: string): string[] {
    return formatElementIds(this[$.place].site, this[$.insertBehind](id, text), text.length)
  }

  /** @internal */
  override [$.insertBehind](id: string | undefined, text: string): number {
    this.#checkText(text)
    if (id !== undefined) this.#checkBoundary(this.resolveCursor(`<${id}`))
    return super[$.insertBehind](id, text, text.length)
  }

  #checkText(text: string): void {
    if (!isWellFormed(text)) refuse('CORE_VALUE_INVALID', explain('text has an unpaired surrogate'))
  }

  /** Deletes `count` code units starting at a position. O(log n + runs). Throws `CORE_POSITION_INVALID`. */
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

  /** Replaces the whole text, and keeps the common prefix and suffix. */
  set(text: string): void {
    this.#checkText(text)
    const { start, end } = textDifference(this.toString(), text)
    this.delete(start, this.length - start - end)
    this.insert(start, text.slice(start, text.length - end))
  }

  /** Returns the index of the code unit with the given id, or undefined if it is deleted or unknown. O(log n). */
  positionOf(id: string): number | undefined {
    return this[$.shownAt](parseElementId(this[$.place].site, id))
  }

  /** The ids of the code units, and of the copies that undo restored. @internal */
  get units(): { readonly sequence: Sequence; readonly copies: Restored } {
    return { sequence: this[$.sequence], copies: this[$.restored] }
  }

  /** @internal */
  protected override [$.copiesChanged](): void {
    this.#observer?.copied()
  }

  /** Returns the edit buffer, creating it on first use. */
  #units(): UnitBuffer {
    this.#edited ??= new UnitBuffer(this.#wholeText() ?? '')
    return this.#edited
  }

  /** Returns the cached string, if any, decoding loaded text on first use. */
  #wholeText(): string | undefined {
    if (this.#unread) {
      const { bytes, at, end } = this.#unread
      // Use a fresh reader, so that corrupt text throws again on the next access.
      this.#whole = new Reader(bytes, at, end).string(Infinity, readWtf8)
      this.#unread = undefined
    }
    return this.#whole
  }

  #checkBoundary(position: number): void {
    if (this.#edited?.ascii) return
    if (this.#isInsidePair(position))
      refuse('CORE_POSITION_INVALID', explain(`index ${position} splits a surrogate pair`))
  }

  #isInsidePair(position: number): boolean {
    if (position === 0 || position >= this.length || this.#unitAt(position) >>> 10 !== LOW) return false
    return this.#unitAt(position - 1) >>> 10 === HIGH
  }

  #unitAt(position: number): number {
    return this.#edited?.unit(position) ?? (this.#wholeText() as string).charCodeAt(position)
  }

  /**
   * Deletes the code unit with an id, including the other half of a surrogate pair. Returns false if it was already
   * deleted. Throws `CORE_POSITION_INVALID` for an unknown id.
   */
  override deleteById(id: string): boolean {
    const position = this.positionOf(id)
    if (position === undefined) return super.deleteById(id)
    const isSecond = this.#isInsidePair(position)
    this.delete(isSecond ? position - 1 : position, isSecond || this.#isInsidePair(position + 1) ? 2 : 1)
    return true
  }

  /** Returns the string if the next edit should be applied to it rather than to a `UnitBuffer`. */
  #editedString(): string | undefined {
    if (!FAST_PATHS || this.#edited) return undefined
    const whole = this.#wholeText() ?? ''
    if (whole === '') this.#stringEdits = 0
    return this.#stringEdits++ < STRING_EDITS_MAX ? whole : undefined
  }

  /** Returns a part of the text, like `String.prototype.slice`. */
  slice(from = 0, to: number = this.length): string {
    const whole = this.#wholeText()
    if (whole !== undefined) return whole.slice(from, to)
    return this.#edited?.slice(this[$.clamped](from), this[$.clamped](to)) ?? ''
  }

  /** Returns the whole text. Lone surrogates left by concurrent edits are replaced with U+FFFD. */
  override toString(): string {
    this.#whole ??= this.slice()
    return this.#whole.toWellFormed()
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
    if (whole === undefined) {
      this.#units().insert(position, content, offset, count)
      this.#whole = undefined
    } else {
      const inserted = content.slice(offset, offset + count)
      this.#whole = whole === '' ? inserted : whole.slice(0, position) + inserted + whole.slice(position)
    }
    this.#observer?.inserted(position, content.slice(offset, offset + count))
    if (this[$.place].site.patches) this.#tellInsert(position, content, offset, count)
  }

  /** @internal */
  protected override [$.loadContent](content: string, count: number): void {
    this.#unread = undefined
    this.#edited = undefined
    this.#stringEdits = 0
    this.#whole = content
    this.#observer?.cleared()
    if (this[$.place].site.patches) this.#tellInsert(0, content, 0, count)
  }

  #tellInsert(position: number, content: string, offset: number, count: number): void {
    const value = content.slice(offset, offset + count)
    emit(this, (path) => ({ type: 'insert', path, index: position, value }))
  }

  /** @internal */
  protected [$.deleteContent](position: number, count: number): void {
    this.#observer?.deleted(position, count)
    const whole = this.#editedString()
    if (whole === undefined) {
      this.#units().delete(position, count)
      this.#whole = undefined
    } else this.#whole = whole.slice(0, position) + whole.slice(position + count)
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
    if (sources.length === 1 && only && only.content === undefined) {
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

  /** Ids that the same change has inserted are deleted permanently, since nobody has seen them. @internal */
  protected override [$.forget](actor: number, counter: number, count: number): void {
    const { format, first } = this[$.place].site
    if (format === 1) super[$.forget](actor, counter, count)
    else if (actor !== SELF) this[$.openDeletions]().delete(packDot(actor, counter), count)
    else if (counter < first) this[$.openDeletions]().delete(counter, Math.min(count, first - counter))
  }

  /** @internal */
  override [$.writePending](out: Encoder): void {
    base[$.writePending].call(this, out)
    this[$.writeExtension](out)
  }

  /** @internal */
  override [$.writeState](out: Encoder): void {
    super[$.writeState](out)
    this[$.deletions]?.writeState(out)
  }

  /** A text has no moves. @internal */
  protected override [$.readMoves](input: Decoder, loaded: Sequence | undefined, content?: string): undefined {
    this[$.keepBody](input, loaded && { sequence: loaded, moves: undefined }, content)
  }

  /** @internal */
  override [$.read](input: Decoder, isOpening?: boolean): Apply {
    return this[$.readDeletions](input, super[$.read](input, isOpening), isOpening)
  }

  /** @internal */
  override [$.joinPlain](input: Decoder): boolean {
    const { reader } = input
    const { bytes, at } = reader
    // The body of a delta is three zeros if it has only deletions.
    if (bytes[at] !== 0 || bytes[at + 1] !== 0 || bytes[at + 2] !== 0) return base[$.joinPlain].call(this, input)
    reader.skip(3)
    const ids = input.format > 1 && reader.remaining > 0 && readPlainRow(input)
    if (!ids) return false
    return this[$.openDeletions]().joinPlain(packDot(ids.actor, ids.counter), ids.count, input.author as number)
  }

  /** @internal */
  protected override [$.writeTyped](out: Encoder, counter: number): boolean {
    const position = this[$.sequence].typedAt(SELF, counter)
    const unit = position < 0 || !this.#edited ? 128 : this.#edited.unit(position)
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
    const text = reader.string(Infinity, readWtf8)
    if (text.length !== count) reader.invalid('invalid length')
    return text
  }
}
