/**
 * Struct: fixed fields of any types; the root of every document, and what lists and maps of records hold.
 *
 * For users: `{ title, tags, votes }`, each field with the conflict rule of its own type. A field is identified by name and
 * type: if two versions of a schema give one name different types, there are two fields, and each version shows its own once that holds
 * something. Fields that a schema does not know are kept and replicated, too. Conflicts: none of its own. Space: its fields. Left out:
 * removing a field (see `OrMap`).
 */

import type { JsonValue } from '../codec/json.ts'
import { isWellFormed, takesMore } from '../codec/utf8.ts'
import type { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { type Container, type Decoder, type Encoder, isTakenBack, type Parent } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { LazyContainer, passPart } from '../kernel/lazy-container.ts'
import * as $ from '../kernel/members.ts'
import { beginPart, emptyPart, endPart, ListOrder, readPart, skipPart } from '../kernel/parts.ts'
import type { Path } from '../kernel/patch.ts'
import { jsonBy, type Spec } from '../kernel/spec.ts'
import { specIn } from '../kernel/spec-in.ts'
import * as limits from '../limits.ts'
import { pushTo } from '../lists.ts'
import type { LwwRegister } from './lww-register.ts'
import * as tags from './tag-numbers.ts'

/** Makes the handle that a schema shows of a struct. */
export type ViewClass = new (struct: Struct) => object

interface Field {
  readonly name: string
  /** That of the container, which is slower to read there. */
  readonly tag: number
  readonly container: Container
}

export class Struct extends LazyContainer implements Parent {
  /** @internal */
  readonly [$.tag]: number = tags.struct
  /** Fields by name: nearly always one, but several where versions of a schema disagree on the type. */
  #read: Map<string, Field[]> | undefined
  /** Fields that the next delta must list. */
  #dirty: Container[] = NO_CONTAINERS
  /** How many of them. The array itself is not shortened, since engines would free the memory that the next change needs. */
  #dirtyCount = 0
  /** The field that was received last. */
  #arrived: Field | undefined
  /** The handle of the schema that was used last. Not in a `WeakMap`, whose values survive minor garbage collections. */
  #view: object | undefined

  get #fields(): Map<string, Field[]> {
    this[$.ensureRead]()
    this.#read ??= new Map()
    return this.#read
  }

  /** The id of a list element or tree node, which never changes, or the key of a value in a map. */
  get id(): string {
    const { parent, step } = this[$.place]
    return parent?.[$.stepName]?.(step) ?? `${step}`
  }

  /** The handle that a schema shows. @deprecated Not part of the public API. */
  view(View: ViewClass): object {
    if (!(this.#view instanceof View)) this.#view = new View(this)
    return this.#view
  }

  /** The field of a name and type, made now if it is not there yet. Throws `CORE_VALUE_INVALID` for an unusable name. */
  field(name: string, spec: Spec): Container {
    const known = this.#field(name, spec.tag)
    if (known !== undefined) return known.container
    checkKey(name)
    const container = spec.create(this[$.placeOf](name, this[$.place].removable))
    this.#add({ name, tag: spec.tag, container })
    return container
  }

  #field(name: string, tag: number): Field | undefined {
    const fields = this.#fields.get(name)
    if (fields !== undefined) for (const field of fields) if (field.tag === tag) return field
    return undefined
  }

  #add(field: Field): void {
    pushTo(this.#fields, field.name, field)
  }

  /** The field of a name and type number, if it is there. @internal */
  protected [$.findChild](name: string | number, tag?: number): Container | undefined {
    if (tag !== undefined) return this.#field(`${name}`, tag)?.container
    return shownOf(this.#fields.get(`${name}`) ?? [], undefined)?.container
  }

  /** @internal */
  override [$.find](name: string | number, tag?: number): Container | undefined {
    return this[$.findChild](name, tag)
  }

  /** The field, made now if nothing was written in it yet. @internal */
  override [$.childAt](name: string, tag: number): Container | undefined {
    const known = this.#field(name, tag)
    if (known !== undefined) return known.container
    const container = this[$.place].site.types?.(tag, this[$.placeOf](name, this[$.place].removable))
    if (container !== undefined) this.#add({ name, tag, container })
    return container
  }

  /** The fields that are not empty, by name, then type. @internal */
  [$.parts](): Field[] {
    return [...this.#fields.values()]
      .flat()
      .filter(({ container }) => !container.isBottom())
      .sort((a, b) => byName(a, b) || a.tag - b.tag)
  }

  /** @internal */
  [$.childTouched](child: Container): void {
    const place = child[$.place]
    if (place.queued) return
    place.queued = true
    if (this.#dirty === NO_CONTAINERS) this.#dirty = [child]
    else this.#dirty[this.#dirtyCount] = child
    this.#dirtyCount += 1
  }

  /** @internal */
  [$.showsChild](): boolean {
    return true
  }

  /** @internal */
  [$.childPath](name: string | number): Path {
    return [...this.path(), name]
  }

  toJSON(): JsonValue {
    return this[$.jsonOf]({})
  }

  /** The fields as a schema shows them. @internal */
  [$.jsonOf](specs: Readonly<Record<string, Spec>>): JsonValue {
    const shown: Field[] = []
    for (const [name, fields] of this.#fields) {
      const field = shownOf(fields, specs[name]?.tag)
      if (field !== undefined && !isTakenOut(field)) shown.push(field)
    }
    return Object.fromEntries(shown.sort(byName).map(({ name, container }) => [name, jsonBy(specs[name], container)]))
  }

  *#containers(): Iterable<Container> {
    for (const fields of this.#fields.values()) for (const { container } of fields) yield container
  }

  /** @internal */
  [$.copy](): JsonValue {
    return this[$.parts]().map(({ name, container }) => [name, container[$.tag], container[$.copy]()])
  }

  /** @internal */
  [$.paste](copied: JsonValue): void {
    for (const [name, tag, value] of copied as [string, number, JsonValue][]) {
      this.field(name, specIn(this[$.place].site.types, tag))[$.paste](value)
    }
  }

  /** @internal */
  override [$.visitTags](visit: (dot: number) => void): void {
    for (const container of this.#containers()) container[$.visitTags](visit)
  }

  /** @internal */
  override [$.visitAuthors](visit: (actor: number) => void): void {
    for (const container of this.#containers()) container[$.visitAuthors](visit)
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    for (const container of this.#containers()) if (container[$.mentions](actor)) return true
    return false
  }

  /** @deprecated Not part of the public API. */
  isBottom(): boolean {
    if (this[$.isUnread]) return false
    if (this.#read === undefined) return true
    for (const container of this.#containers()) if (!container.isBottom()) return false
    return true
  }

  /** @internal */
  override [$.clear](): void {
    super[$.clear]()
    for (const container of this.#containers()) container[$.clear]()
    for (const [name, fields] of this.#read ?? []) {
      const kept = fields.filter(({ container }) => !isTakenBack(container))
      if (kept.length === 0) this.#read?.delete(name)
      else if (kept.length < fields.length) this.#read?.set(name, kept)
    }
    this.#arrived = undefined
    for (let i = 0; i < this.#dirtyCount; i += 1) (this.#dirty[i] as Container)[$.place].queued = false
    this.#dirty = NO_CONTAINERS
    this.#dirtyCount = 0
  }

  /** @internal */
  [$.reset](): void {
    for (const container of this.#containers()) {
      container[$.place].stamp = 0
      if (container.isBottom()) continue
      container[$.reset]()
      this[$.childTouched](container)
    }
  }

  /** @internal */
  [$.writePending](out: Encoder): void {
    const { writer } = out
    writer.varint(this.#dirtyCount)
    for (let i = 0; i < this.#dirtyCount; i += 1) {
      const container = this.#dirty[i] as Container
      const place = container[$.place]
      place.queued = false
      const body = beginField(writer, place.step as string, container[$.tag])
      container[$.writePending](out)
      endPart(writer, body)
    }
    this.#dirtyCount = 0
  }

  /** @internal */
  protected [$.writeContent](out: Encoder): void {
    const { writer } = out
    if (this[$.place].parent === undefined) this.#tidy()
    const fields = this[$.parts]()
    writer.varint(fields.length)
    for (const { name, container } of fields) {
      const body = beginField(writer, name, container[$.tag])
      container[$.writeState](out)
      endPart(writer, body)
    }
  }

  /** Other containers tidy themselves when they are written, which empty ones are not. */
  #tidy(): void {
    for (const container of this.#containers()) if (container.isBottom()) container[$.tidy]?.()
  }

  /** @internal */
  [$.pass](input: Decoder): boolean {
    const { reader } = input
    for (let left = reader.count(3); left > 0; left -= 1) {
      reader.skip(reader.varint(limits.keyBytesMax))
      if (!passPart(input, this, reader.byte(), this[$.place].removable)) return false
    }
    return true
  }

  /** @internal */
  protected [$.readContent](input: Decoder): Apply {
    const { reader } = input
    const count = reader.count(3)
    const fresh: Field[] = []
    const steps: Apply[] = []
    // A field that a whole state does not list is empty there: what the state vouches for was removed.
    const shown = input.context && this.#fields.size > 0 ? new Set<Container>() : undefined
    const order = new ListOrder(reader, input.context !== undefined)
    for (let left = count; left > 0; left -= 1) {
      const name = reader.string(limits.keyBytesMax)
      const tag = reader.byte()
      order.pass(name, tag)
      const known = this.#field(name, tag)
      const container =
        known?.container ?? this[$.place].site.types?.(tag, this[$.placeOf](name, this[$.place].removable))
      if (container === undefined) {
        skipPart(input)
        continue
      }
      if (known === undefined) fresh.push({ name, tag, container })
      else this.#arrived = known
      shown?.add(container)
      steps.push(readPart(input, container))
    }
    if (shown !== undefined) {
      for (const container of this.#containers()) {
        if (!shown.has(container)) steps.push(container[$.read](emptyPart(input)))
      }
    }
    return () => {
      for (const field of fresh) this.#add(field)
      for (const step of steps) step()
    }
  }

  /** @internal */
  override [$.joinPlain](input: Decoder): boolean {
    const { reader } = input
    const last = this.#arrived
    if (last === undefined || reader.byte() !== 1 || !reader.takes(last.name)) return false
    return reader.byte() === last.tag && reader.varint() === reader.remaining && last.container[$.joinPlain](input)
  }
}

const NO_CONTAINERS: Container[] = []

/** Whether a register is as if it had never been written, as after the undo of its first write. */
const isTakenOut = ({ tag, container }: Field): boolean =>
  tag === tags.lww && (container as LwwRegister).value === undefined

/** In code-unit order. */
const byName = (a: Field, b: Field): number => (a.name === b.name ? 0 : a.name < b.name ? -1 : 1)

/**
 * The field that shows, of those with one name: the one with the type that the schema has, if it is not empty; else the
 * non-empty one with the largest type number that no migration has retired.
 */
function shownOf(fields: readonly Field[], tag: number | undefined): Field | undefined {
  let shown: Field | undefined
  for (const field of fields) {
    if (field.container.isBottom()) continue
    if (field.tag === tag) return field
    if (field.container[$.place].site.isRetired?.(field.container)) continue
    if (shown === undefined || field.tag > shown.tag) shown = field
  }
  return shown
}

/** `name  tag  part`. Answers where the part begins. */
function beginField(writer: Writer, name: string, tag: number): number {
  writer.string(name)
  writer.byte(tag)
  return beginPart(writer)
}

/** Checks a field name or map key: well-formed text within the limit. */
export function checkKey(name: string): void {
  if (!isWellFormed(name)) refuse('CORE_VALUE_INVALID', 'not well-formed text')
  if (takesMore(name, limits.keyBytesMax)) {
    refuse('CORE_LIMIT_EXCEEDED', 'above limits.keyBytesMax')
  }
}
