/** The type names used in requests, and the JSON values that each type accepts. */
import { type Container, type JsonValue, type Spec, specOf, type TypeName, tags } from '@joinery/core'
import { isArray, isObject, migratedTag, tagOf } from '@joinery/core/internal'
import { operationType } from '@joinery/sync'

/** Records and rich texts are both stored as structs. */
export type ContentType = Exclude<TypeName, 'struct'> | 'record' | 'richtext'

/** The container types used by `json()` values. */
export const JSON_TYPES: readonly ContentType[] = ['ormap', 'rga', 'text']

const NAMES = new Map(Object.entries(tags).map(([name, tag]) => [tag, name === 'struct' ? 'record' : name]))

export const typeOf = (container: Container): ContentType => NAMES.get(tagOf(container)) as ContentType

/** Returns the type that a migration assigned to a field. Values of the field's former type are hidden. */
export const migratedType = (anywhere: Container, names: readonly string[]): ContentType | undefined =>
  NAMES.get(migratedTag(anywhere, names) ?? 0) as ContentType | undefined

/** Parses a type name from a request. Throws `TYPE_UNKNOWN`. */
export function contentType(name: JsonValue | undefined): ContentType {
  return name === 'record' || name === 'richtext' ? name : operationType(name)
}

export const storedType = (type: ContentType): TypeName => (type === 'record' || type === 'richtext' ? 'struct' : type)

export const specFor = (type: ContentType): Spec<Container> => specOf(storedType(type))

type Kind = readonly [description: string, test: (value: JsonValue) => boolean]

const ANY: Kind = ['any value', () => true]
const OBJECT: Kind = ['an object', isObject]
const ARRAY: Kind = ['an array', isArray]
const FLAG: Kind = ['true or false', (value) => typeof value === 'boolean']
const COUNT: Kind = ['a non-negative integer', (value) => Number.isSafeInteger(value) && (value as number) >= 0]

const KINDS: Readonly<Record<ContentType, Kind>> = {
  lww: ANY,
  mvreg: ANY,
  record: OBJECT,
  richtext: ['an object with "markdown", "html" or "prosemirror"', isObject],
  ormap: OBJECT,
  rga: ARRAY,
  tree: ARRAY,
  orset: ARRAY,
  gset: ARRAY,
  '2pset': ARRAY,
  ewflag: FLAG,
  dwflag: FLAG,
  gcounter: COUNT,
  bcounter: COUNT,
  pncounter: ['an integer', Number.isSafeInteger],
  text: ['a string', (value) => typeof value === 'string'],
}

export const takes = (type: ContentType, value: JsonValue): boolean => KINDS[type][1](value)

/** Whether a container of this type can represent the value so that GET returns it unchanged. */
export function shows(type: ContentType, value: JsonValue): boolean {
  if (type === 'mvreg') return isArray(value) && value.length === 1
  if (type === 'tree') return isArray(value) && value.every(isObject)
  if (type === 'orset')
    return isArray(value) && new Set(value.map((each) => JSON.stringify(each))).size === value.length
  return takes(type, value)
}

/** Describes the values that a type accepts, for error messages. */
export const valuesOf = (type: ContentType): string => `${KINDS[type][0]} (type "${type}")`
