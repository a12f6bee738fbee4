/** The class that `types/struct.ts` publishes and describes. */
import type { JsonValue } from '../codec/json.ts'
import { checkString } from '../codec/utf8.ts'
import type { Writer } from '../codec/writer.ts'
import { type Container, type Decoder, type Encoder, isTakenBack, type Parent } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { LazyContainer } from '../kernel/lazy-container.ts'
import * as $ from '../kernel/members.ts'
import { beginPart, emptyPart, endPart, ListOrder, readPart, skipPart } from '../kernel/parts.ts'
import type { Path } from '../kernel/patch.ts'
import { jsonBy, openSpecs, type Spec } from '../kernel/spec.ts'
import * as tags from '../kernel/tags.ts'
import * as limits from '../limits.ts'
import { pushTo } from '../lists.ts'
import type { LwwRegister } from '../types/lww-register.ts'

/** The constructor of a schema's handle for a struct. */
export type ViewClass = new (struct: Struct) => object

interface Field {
  readonly name: string
  /** A copy of the container's type tag, which is faster to read here. */
  readonly tag: number
  readonly container: Container
}

export class Struct extends LazyContainer implements Parent {
  /** @internal */
  readonly [$.tag]: number = tags.struct
  /** Fields by name. A name has several fields only if schema versions disagree on its type. */
  #read: Map<string, Field[]> | undefined
  /** Fields to include in the next delta. */
  #dirty: Container[] = NO_CONTAINERS
  /** The number of `#dirty` entries in use. The array is not truncated, so the next change can reuse its memory. */
  #dirtyCount = 0
  /** The field that was received last. */
  #arrived: Field | undefined
  /** Caches the last schema handle. A `WeakMap` would keep handles alive across minor garbage collections. */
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

  /** Returns a schema's handle for this struct. @internal */
  view(View: ViewClass): object {
    if (!(this.#view instanceof View)) this.#view = new View(this)
    return this.#view
  }

  /** Returns the field with a name and type, creating it if needed. Throws `CORE_VALUE_INVALID` for a bad name. */
  field(name: string, spec: Spec): Container {
    const known = this.#field(name, spec.tag)
    if (known) return known.container
    checkKey(name)
    const container = spec.create(this[$.placeOf](name, this[$.place].removable))
    this.#add({ name, tag: spec.tag, container })
    return container
  }

  #field(name: string, tag: number): Field | undefined {
    const fields = this.#fields.get(name)
    if (fields) for (const field of fields) if (field.tag === tag) return field
    return undefined
  }

  #add(field: Field): void {
    pushTo(this.#fields, field.name, field)
  }

  /** Returns the existing field with the given name and type tag, or the visible one if `tag` is omitted. @internal */
  override [$.find](name: string | number, tag?: number): Container | undefined {
    if (tag !== undefined) return this.#field(`${name}`, tag)?.container
    return shownOf(this.#fields.get(`${name}`) ?? [], undefined)?.container
  }

  /** Returns a field, creating it if necessary. @internal */
  override [$.childAt](name: string, tag: number): Container | undefined {
    const known = this.#field(name, tag)
    if (known) return known.container
    const container = this[$.place].site.types?.(tag, this[$.placeOf](name, this[$.place].removable))
    if (container) this.#add({ name, tag, container })
    return container
  }

  /** Returns the non-empty fields, sorted by name, then type. @internal */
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
    return this[$.place].parent ? [...this.path(), name] : [name]
  }

  toJSON(): JsonValue {
    return this[$.jsonOf]({})
  }

  /** Returns the fields as plain JSON, using the given field specs. @internal */
  [$.jsonOf](specs: Readonly<Record<string, Spec>>): JsonValue {
    const shown: Field[] = []
    for (const [name, fields] of this.#fields) {
      const field = shownOf(fields, Object.hasOwn(specs, name) ? specs[name] : undefined)
      if (field && !isTakenOut(field)) shown.push(field)
    }
    return Object.fromEntries(shown.sort(byName).map(({ name, container }) => [name, jsonBy(specs[name], container)]))
  }

  *#containers(): Iterable<Container> {
    for (const fields of this.#fields.values()) for (const { container } of fields) yield container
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

  /** @internal */
  isBottom(): boolean {
    if (this[$.unread]) return false
    if (!this.#read) return true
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
    if (!this[$.place].parent) this.#tidy()
    const fields = this[$.parts]()
    writer.varint(fields.length)
    for (const { name, container } of fields) {
      const body = beginField(writer, name, container[$.tag])
      container[$.writeState](out)
      endPart(writer, body)
    }
  }

  /** Tidies empty fields. Containers normally tidy themselves when encoded, but empty ones are never encoded. */
  #tidy(): void {
    for (const container of this.#containers()) if (container.isBottom()) container[$.tidy]?.()
  }

  /** @internal */
  protected [$.readContent](input: Decoder): Apply {
    const { reader } = input
    const count = reader.count(3)
    const fresh: Field[] = []
    const steps: Apply[] = []
    // Treat fields missing from a full state as empty, so the merge removes content that the state's author had seen.
    const shown = input.context && this.#fields.size > 0 ? new Set<Container>() : undefined
    const order = new ListOrder(reader, input.context !== undefined)
    for (let left = count; left > 0; left -= 1) {
      const name = reader.string(limits.keyBytesMax)
      const tag = reader.byte()
      order.pass(name, tag)
      const known = this.#field(name, tag)
      const container =
        known?.container ?? this[$.place].site.types?.(tag, this[$.placeOf](name, this[$.place].removable))
      if (!container) {
        skipPart(input)
        continue
      }
      if (!known) fresh.push({ name, tag, container })
      else this.#arrived = known
      shown?.add(container)
      steps.push(readPart(input, container))
    }
    if (shown) {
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
    if (!last || reader.byte() !== 1 || !reader.takes(last.name)) return false
    return reader.byte() === last.tag && reader.varint() === reader.remaining && last.container[$.joinPlain](input)
  }
}

const NO_CONTAINERS: Container[] = []

/** Whether a field is an unwritten LWW register, for example because its first write was undone. */
const isTakenOut = ({ tag, container }: Field): boolean =>
  tag === tags.lww && (container as LwwRegister).value === undefined

/** Compares field names in code-unit order. */
const byName = (a: Field, b: Field): number => (a.name === b.name ? 0 : a.name < b.name ? -1 : 1)

/**
 * Picks the visible field among fields with the same name: the non-empty one with the schema's type. Failing that,
 * if the schema allows other types, the non-empty one with the largest type tag that no migration has retired.
 */
function shownOf(fields: readonly Field[], spec: Spec | undefined): Field | undefined {
  let shown: Field | undefined
  for (const field of fields) {
    if (field.container.isBottom()) continue
    if (field.tag === spec?.tag) return field
    if ((spec && !openSpecs.has(spec)) || field.container[$.place].site.isRetired?.(field.container)) continue
    if (!shown || field.tag > shown.tag) shown = field
  }
  return shown
}

/** Starts a field, encoded as `name  tag  part`. Returns the offset of the part's body. */
function beginField(writer: Writer, name: string, tag: number): number {
  writer.string(name)
  writer.byte(tag)
  return beginPart(writer)
}

/** Throws unless a field name or map key is a well-formed string within `limits.keyBytesMax`. */
export function checkKey(name: string): void {
  checkString(name, limits.keyBytesMax, 'keyBytesMax')
}
