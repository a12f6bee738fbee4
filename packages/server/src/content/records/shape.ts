/**
 * The type at a position in a document. It comes from the registered schema, or from the request's `types`, or else is
 * inferred from the values at the same position in other records.
 */
import { type Container, type JsonValue, OrMap, Struct } from '@joinery/core'
import { below, childOf, type Found, isArray, isObject, isUnwritten, placeOf } from '@joinery/core/internal'
import { isContent } from '../rich-text/content.ts'
import { isStoredForm } from '../rich-text/stored.ts'
import { refuse, type WriteContext } from './context.ts'
import { type Examples, examplesIn } from './examples.ts'
import { contentOf, fieldNamesOf, fieldPlace, innerPlace, isContainer, placeName } from './places.ts'
import { type Kind, kindOf } from './removed-types.ts'
import { type ContentType, contentType, JSON_TYPES, migratedType } from './types.ts'

/** The number of values sampled to infer a type. */
const SAMPLE_SIZE = 32
/** The maximum number of elements searched for a field. Beyond that, the index in `Examples` is used. */
const SEARCHED_MAX = 1000

interface Search {
  readonly examples: Examples
  /** The container where the search starts. For a record, this is its collection, so that siblings share results. */
  readonly origin: Container
  /** Whether the search stopped at `SEARCHED_MAX` and skipped elements. */
  isPartial: boolean
}

/** Yields example values. With `isWide`, includes those from sibling collections in the same list or map. */
type Source = (isWide: boolean) => Iterable<Found>

/** Whether objects and arrays become containers, as in `json()`, or stay plain values, as in `orMap<T>()`. */
type Storage = 'json' | 'plain' | 'unknown'

export class Shape {
  readonly #search: Search
  readonly #place: string
  readonly #examples: Source
  /** The name of a type, an object with the types of fields, or `[collection type, type of its elements]`. */
  readonly #declared: JsonValue | undefined
  readonly #fields = new Map<string, Shape>()
  readonly #containers = new Map<Container, Shape>()
  #inner: Shape | undefined
  #storage: Storage | undefined
  #sampled: readonly Kind[] | undefined

  private constructor(search: Search, place: string, examples: Source, declared?: JsonValue) {
    this.#search = search
    this.#place = place
    this.#examples = examples
    this.#declared = declared
  }

  /** Returns the shape of a container. */
  static of(container: Container, { examples }: Pick<WriteContext, 'examples'>, declared?: JsonValue): Shape {
    return Shape.#of(
      { examples, origin: collectionOf(container), isPartial: false },
      container,
      examples.schema?.typeOf(container) ?? declared,
    )
  }

  static #of(search: Search, container: Container, declared?: JsonValue): Shape {
    const examples = function* (isWide: boolean): Iterable<Found> {
      yield search.examples.later(container)
      yield container
      const { parent, step } = placeOf(container)
      // Assume that siblings share a shape only if they are records: lists in one map can have different element types.
      if (parent instanceof Struct) yield* Shape.#of(search, parent).field(`${step}`).#examples(isWide)
      else if (parent !== undefined && (isWide || container instanceof Struct)) {
        yield* Shape.#of(search, parent).inner.#examples(isWide)
      }
    }
    return new Shape(search, placeName(container), examples, declared)
  }

  /** Returns the shape of one nested container, which may differ from that of its siblings. */
  at(container: Container): Shape {
    const shape = this.#containers.get(container) ?? Shape.of(container, this.#search)
    this.#containers.set(container, shape)
    return shape
  }

  /** Returns the shape of a record field. If no record here has the field, searches sibling collections. */
  field(name: string): Shape {
    const known = this.#fields.get(name)
    if (known !== undefined) return known
    const [search, records, place] = [this.#search, this.#examples, fieldPlace(this.#place, name)]
    const examples = function* (isWide: boolean): Iterable<Found> {
      let isKnown = false
      for (const field of fieldsNamed(name, records(isWide))) {
        isKnown ||= !isUnwritten(field)
        yield field
      }
      if (!isKnown && !isWide && !search.isPartial) yield* fieldsNamed(name, records(true))
      if (search.isPartial) yield search.examples.anywhere(place)
    }
    const types = this.#declared
    const declared = isObject(types) && Object.hasOwn(types, name) ? types[name] : undefined
    const shape = new Shape(search, place, examples, declared)
    this.#fields.set(name, shape)
    return shape
  }

  /** The shape of the elements of this list, map or tree. */
  get inner(): Shape {
    const [search, collections] = [this.#search, this.#examples]
    const examples = function* (isWide: boolean): Iterable<Found> {
      let left = SEARCHED_MAX
      for (const collection of collections(isWide)) {
        for (const found of examplesIn(collection)) {
          if (left === 0) {
            search.isPartial = true
            return
          }
          left -= 1
          yield found
        }
      }
    }
    const declared = isArray(this.#declared) ? this.#declared[1] : undefined
    this.#inner ??= new Shape(search, innerPlace(this.#place), examples, declared)
    return this.#inner
  }

  get #sample(): readonly Kind[] {
    if (this.#sampled === undefined) {
      const kinds = Array.from(take(this.#examples(false), SAMPLE_SIZE), kindOf)
      const isTyped = kinds.some(({ type }) => type !== undefined && type !== 'lww')
      this.#sampled = isTyped ? kinds : [...kinds, ...this.#search.examples.removed.at(this.#place)]
    }
    return this.#sampled
  }

  /** The types of the containers in the sample. */
  get #types(): ContentType[] {
    return this.#sample.flatMap(({ type }) => type ?? [])
  }

  /** The type that the request declares, if any. Throws `TYPE_UNKNOWN` or `OP_INVALID`. */
  get declaredType(): ContentType | undefined {
    const declared = this.#declared
    if (declared === undefined) return undefined
    if (isObject(declared)) return 'record'
    if (declared === 'json') return 'ormap'
    if (!isArray(declared)) return contentType(declared)
    const [type] = declared
    if (declared.length === 2 && (type === 'rga' || type === 'ormap' || type === 'tree' || type === 'lww')) return type
    return refuse('OP_INVALID', 'expected ["rga", T], ["ormap", T] or ["tree", T] as the type of a collection')
  }

  /** The field's type. Any other type wins over `lww`, which is the fallback for fields of unknown type. */
  get fieldType(): ContentType {
    const { examples, origin } = this.#search
    const infer = (): ContentType => this.#types.find((type) => type !== 'lww') ?? this.#migratedType ?? 'lww'
    return this.declaredType ?? examples.fieldTypes.get(this.#place, origin, infer)
  }

  /** Whether a schema shows this value for the field while it is unwritten. */
  isInitial(value: JsonValue): boolean {
    return this.#search.examples.schema?.isInitial(this.#declared, value) === true
  }

  /** Whether this is a record of a schema that lacks the field. Such fields belong to other releases. */
  lacks(name: string): boolean {
    const types = this.#declared
    return this.#search.examples.schema !== undefined && isObject(types) && !Object.hasOwn(types, name)
  }

  /** Whether any stored value shows the type. */
  get hasExamples(): boolean {
    return this.#sample.length > 0
  }

  get #migratedType(): ContentType | undefined {
    return migratedType(this.#search.origin, fieldNamesOf(this.#place))
  }

  /** The type of all elements; undefined if they are plain or mixed. Ignores plain objects among records. */
  get elementType(): ContentType | undefined {
    if (this.#declared !== undefined) return this.declaredType
    const [type, other] = new Set(this.#types)
    const isAlike = (kind: Kind): boolean => kind.type !== undefined || (type === 'record' && kind.isPlainObject)
    return other === undefined && this.#sample.every(isAlike) ? type : undefined
  }

  /** Whether the elements share a type that plain JSON would lose, directly or inside nested lists and maps. */
  get isTyped(): boolean {
    const type = this.elementType
    return type === 'ormap' || type === 'rga' ? this.inner.isTyped : type !== undefined
  }

  /** Whether the elements are records, directly or inside nested lists and maps. */
  get hasRecords(): boolean {
    const type = this.elementType
    return type === 'ormap' || type === 'rga' ? this.inner.hasRecords : type === 'record'
  }

  /** Whether the elements are declared as records, or all sampled elements are records. */
  get isAlwaysRecord(): boolean {
    return this.elementType === 'record' && (this.#declared !== undefined || this.#sample.every(({ type }) => type))
  }

  /** Whether this value consists only of maps, lists, texts and plain values, as `json()` writes them. */
  get isJson(): boolean {
    if (isObject(this.#declared) || isArray(this.#declared)) return false
    const types = this.#types
    return types.length === 0 || (types.every((type) => JSON_TYPES.includes(type)) && this.inner.isJson)
  }

  /** How the innermost lists or maps store values. A mix of containers and other types implies `json()`. */
  get storage(): Storage {
    this.#storage ??= this.#inferStorage()
    return this.#storage
  }

  #inferStorage(): Storage {
    const { inner } = this
    if (this.#declared === 'json') return 'json'
    if (inner.#declared === 'lww') return 'plain'
    if (inner.elementType === 'ormap' || inner.elementType === 'rga') return inner.storage
    if (inner.elementType !== undefined || !inner.isJson) return 'unknown'
    const values = [...take(this.#examples(false), SAMPLE_SIZE)].flatMap((each) => [
      ...take(valuesIn(each), SAMPLE_SIZE),
    ])
    // Untyped requests may have left a mix of plain values and containers, so follow the majority.
    const plain = values.filter((value) => !isContainer(value) && (isArray(value) || isObject(value))).length
    if (plain > 0) return values.filter(isContainer).length > plain ? 'json' : 'plain'
    return inner.#types.length > 0 ? 'json' : 'unknown'
  }

  /** Whether `value` should be treated as rich text when it is written to a struct of this shape. */
  isRichTextFor(value: JsonValue): boolean {
    if (this.#declared !== undefined) return this.#declared === 'richtext'
    const structs = this.#sample.filter(({ type }) => type === 'record')
    if (structs.some((one) => one.isRichText)) return true
    if (!structs.every((one) => one.mayBeRichText)) return false
    if (isContent(value) && this.#migratedType === 'record') return true
    return (isContent(value) || isStoredForm(value)) && structs.some((one) => one.hasText)
  }
}

function* valuesIn(collection: Found): Iterable<Found> {
  if (collection instanceof OrMap) for (const key of collection.keys()) yield below(collection, key)
  else yield* contentOf(collection)
}

function collectionOf(container: Container): Container {
  const { parent } = placeOf(container)
  return parent !== undefined && container instanceof Struct ? collectionOf(parent) : container
}

function* fieldsNamed(name: string, records: Iterable<Found>): Iterable<Container> {
  for (const found of records) {
    const field = found instanceof Struct ? childOf(found, name) : undefined
    if (field !== undefined) yield field
  }
}

/** Yields the first `count` values that are not undefined. */
function* take(all: Iterable<Found>, count: number): Iterable<Found> {
  let left = count
  for (const found of all) {
    if (found === undefined) continue
    yield found
    left -= 1
    if (left === 0) return
  }
}
