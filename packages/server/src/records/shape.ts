/**
 * What the schema probably says about a place in a document. The server has no schema, so it goes by the `types` of the
 * request, and otherwise by the values that the same place has in other records.
 */
import { Container, type JsonValue, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { below, childOf, containersIn, type Found, isArray, isObject, placeOf } from '@joinery/core/internal'
import { isContent } from '../rich-text/content.ts'
import { isRichText, mayBeRichText } from '../rich-text/stored.ts'
import { refuse } from './context.ts'
import { type ContentType, contentType, typeOf } from './types.ts'

/** Values that decide a type. */
const SAMPLE_SIZE = 32
/** Elements of a collection that are searched for a field. */
const SEARCHED_MAX = 1000

const isContainer = (found: Found): found is Container => found instanceof Container

export class Shape {
  readonly #examples: () => Iterable<Found>
  /** The name of a type, an object with the types of fields, or `[collection type, type of its elements]`. */
  readonly #declared: JsonValue | undefined
  readonly #fields = new Map<string, Shape>()
  #inner: Shape | undefined
  #sampled: readonly Found[] | undefined

  private constructor(examples: () => Iterable<Found>, declared?: JsonValue) {
    this.#examples = examples
    this.#declared = declared
  }

  /** The shape of a container's own place. */
  static of(container: Container, declared?: JsonValue): Shape {
    return new Shape(function* () {
      yield container
      const { parent, step } = placeOf(container)
      // Only records are alike: a map can have a list of records beside a list of numbers.
      if (parent instanceof Struct) yield* Shape.of(parent).field(`${step}`).#examples()
      else if (parent !== undefined && container instanceof Struct) yield* Shape.of(parent).inner.#examples()
    }, declared)
  }

  /** The shape of a field of the records here. */
  field(name: string): Shape {
    const declared = this.#declared
    const examples = this.#examples
    const shape =
      this.#fields.get(name) ??
      new Shape(
        function* () {
          for (const found of examples()) if (found instanceof Struct) yield childOf(found, name)
        },
        isObject(declared) && Object.hasOwn(declared, name) ? declared[name] : undefined,
      )
    this.#fields.set(name, shape)
    return shape
  }

  /** The shape of what the lists, maps or trees here hold. */
  get inner(): Shape {
    const examples = this.#examples
    const all = function* (): Iterable<Found> {
      for (const found of examples()) yield* contentOf(found)
    }
    this.#inner ??= new Shape(() => take(all(), SEARCHED_MAX), isArray(this.#declared) ? this.#declared[1] : undefined)
    return this.#inner
  }

  get #sample(): readonly Found[] {
    this.#sampled ??= [...take(this.#examples(), SAMPLE_SIZE)]
    return this.#sampled
  }

  /** Throws `TYPE_UNKNOWN`, `OP_INVALID`. */
  get declaredType(): ContentType | undefined {
    const declared = this.#declared
    if (declared === undefined) return undefined
    if (isObject(declared)) return 'record'
    if (!isArray(declared)) return contentType(declared)
    const [type] = declared
    if (declared.length === 2 && (type === 'rga' || type === 'ormap' || type === 'tree')) return type
    return refuse('OP_INVALID', 'expected ["rga", T], ["ormap", T] or ["tree", T] as the type of a collection')
  }

  /** The type of a field. A register counts least, because that is what a field of unknown type is written as. */
  get fieldType(): ContentType {
    const types = (): ContentType[] => this.#sample.filter(isContainer).map(typeOf)
    return this.declaredType ?? types().find((type) => type !== 'lww') ?? 'lww'
  }

  /** The type of all elements; undefined if they are plain or mixed. Plain objects among records do not count. */
  get elementType(): ContentType | undefined {
    if (this.#declared !== undefined) return this.declaredType
    const [type, other] = new Set(this.#sample.filter(isContainer).map(typeOf))
    const isAlike = (found: Found): boolean => isContainer(found) || (type === 'record' && isObject(found))
    return other === undefined && this.#sample.every(isAlike) ? type : undefined
  }

  /** Whether only records can be meant here. */
  get isAlwaysRecord(): boolean {
    return this.elementType === 'record' && (this.#declared !== undefined || this.#sample.every(isContainer))
  }

  /** Whether this and all below is made of maps, lists, texts and plain values, as `json()` writes them. */
  get isJson(): boolean {
    if (isObject(this.#declared) || isArray(this.#declared)) return false
    const types = this.#sample.filter(isContainer).map(typeOf)
    return types.length === 0 || (types.every((type) => JSON_TYPES.includes(type)) && this.inner.isJson)
  }

  /** Whether a struct here that gets this value is a rich text. */
  isRichTextFor(value: JsonValue): boolean {
    if (this.#declared !== undefined) return this.#declared === 'richtext'
    const structs = this.#sample.filter((found) => found instanceof Struct)
    if (structs.some(isRichText)) return true
    return isContent(value) && structs.every(mayBeRichText) && structs.some((one) => childOf(one, 'text') !== undefined)
  }
}

const JSON_TYPES: readonly ContentType[] = ['ormap', 'rga', 'text']

/** Skips what is undefined. */
function* take(all: Iterable<Found>, count: number): Iterable<Found> {
  let left = count
  for (const found of all) {
    if (found === undefined) continue
    yield found
    left -= 1
    if (left === 0) return
  }
}

function* contentOf(found: Found): Iterable<Found> {
  if (found instanceof Tree) yield* found
  else if (found instanceof Rga) for (let i = 0; i < found.length; i += 1) yield below(found, i)
  else if (found instanceof OrMap) {
    let hasContainers = false
    for (const container of containersIn(found)) {
      hasContainers = true
      yield container
    }
    // Listing the keys takes long in a large map, and plain values alone say nothing.
    if (hasContainers) yield* found.keys().map((key) => found.getLww(key) as Found)
  }
}
