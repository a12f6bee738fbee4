/** The stored form of RDF terms, and its conversion from and to expanded JSON-LD. See docs/protocol/linked-data.md. */
import { type JsonValue, normalizeJson } from '../../codec/json.ts'
import { isArray, isObject, type JsonObject } from '../../codec/json-shapes.ts'
import { sha256 } from '../../codec/sha256.ts'
import { sixBits } from '../../codec/six-bits.ts'
import { encodeUtf8, isWellFormed } from '../../codec/utf8.ts'
import { refuse } from '../../errors.ts'
import type { ListObject, NodeReference, ValueObject } from './types.ts'

/** `<id`, `"text`, `^datatype TAB text`, `@language TAB direction TAB text`, or a list of terms. */
export type Term = string | readonly Term[]

interface Literal {
  readonly text: string
  readonly datatype: string
  readonly language: string
  readonly direction: string
}

export const RDF = 'http://www.w3.org/1999/02/22-rdf-syntax-ns#'
export const XSD = 'http://www.w3.org/2001/XMLSchema#'
export const TYPE: string = `${RDF}type`
export const STRING: string = `${XSD}string`
const JSON_TYPE = `${RDF}JSON`
const NATIVE_TYPES = new Set([`${XSD}boolean`, `${XSD}integer`, `${XSD}double`, JSON_TYPE])

/** Matches the part of a literal that precedes its text. */
const PREFIX = /^(?:"|\^([A-Za-z][\w+.-]*:\S*)\t|@(?!\t\t)([a-z]+(?:-[a-z\d]+)*|)\t(ltr|rtl|)\t)/

export const isList = (term: Term): term is readonly Term[] => typeof term !== 'string'
export const isBlank = (id: string): boolean => id.startsWith('_:')
export const isAbsolute = (id: string): boolean => /^[A-Za-z][\w+.-]*:[^\s\p{Cc}]*$/u.test(id)
export const isId = (id: unknown): id is string => isWellFormed(id) && !/\p{Cc}|^@[A-Za-z]+$/u.test(id as string)

/** Returns the id that a term refers to, or undefined for a literal or list. */
export const idOf = (term: Term): string | undefined => (!isList(term) && term[0] === '<' ? term.slice(1) : undefined)

/** Returns what precedes the text of a literal, or undefined for any other term. */
export const prefixOf = (term: Term): string | undefined => (isList(term) ? undefined : PREFIX.exec(term)?.[0])

/** Returns a string that is equal for equal terms. */
export const termKey = (term: Term): string => (isList(term) ? JSON.stringify(term) : term)

export function isTerm(value: unknown): value is Term {
  if (typeof value !== 'string') return isArray(value) && value.every(isTerm)
  return value[0] === '<' ? isId(value.slice(1)) : PREFIX.test(value)
}

/** Returns the first `bytes` bytes of a SHA-256 hash as text. */
export function digest(text: string, bytes = 6): string {
  return sixBits(sha256(encodeUtf8(text)).subarray(0, bytes))
}

/** Returns the start of a value as JSON, for a message. */
export function quote(value: unknown): string | undefined {
  return JSON.stringify(value, (_, each: unknown) => (typeof each === 'bigint' ? `${each}n` : each))?.slice(0, 200)
}

/** Throws `CORE_VALUE_INVALID`, quoting the offending value. */
export function invalid(what: string, value: unknown): never {
  return refuse('CORE_VALUE_INVALID', `${what}: ${quote(value)}`)
}

export function literalOf(term: string): Literal {
  const [prefix = '', type, language = '', direction = ''] = PREFIX.exec(term) ?? []
  const datatype = type ?? (language ? `${RDF}langString` : STRING)
  return { text: term.slice(prefix.length), datatype, language, direction }
}

/** Returns undefined if the datatype, language or direction is malformed. */
export function literalTerm({ text, datatype, language, direction }: Literal): string | undefined {
  const typed = datatype === STRING ? '"' : `^${datatype}\t`
  const prefix = language || direction ? `@${language.toLowerCase()}\t${direction}\t` : typed
  return prefixOf(prefix) === prefix ? prefix + text : undefined
}

/** Converts an expanded value object. Returns undefined if it is malformed. */
export function valueTerm(object: JsonObject): string | undefined {
  const { '@value': value, '@type': type = '', '@language': language = '', '@direction': direction = '' } = object
  if (typeof type !== 'string' || typeof language !== 'string' || typeof direction !== 'string') return undefined
  if ((language || direction) && (type || typeof value !== 'string')) return undefined
  if (type === '@json') return `^${JSON_TYPE}\t${canonical(normalizeJson(value as JsonValue))}`
  const form = lexicalForm(value, type)
  return form && literalTerm({ text: form[0], datatype: type || XSD + form[1], language, direction })
}

function lexicalForm(value: unknown, datatype: string): [text: string, type: string] | undefined {
  if (typeof value === 'string' || typeof value === 'boolean') return [`${value}`, typeof value]
  if (typeof value !== 'number' || !Number.isFinite(value)) return undefined
  if (Number.isInteger(value) && Math.abs(value) < 1e21 && datatype !== `${XSD}double`) return [`${value}`, 'integer']
  const [mantissa = '', exponent] = value.toExponential().split(/e\+?/)
  return [`${mantissa}${mantissa.includes('.') ? '' : '.0'}E${exponent}`, 'double']
}

/** Serializes by RFC 8785. `canonicalJson` differs: it puts keys that are integers first. */
function canonical(value: JsonValue): string {
  if (isArray(value)) return `[${value.map(canonical)}]`
  if (!isObject(value)) return JSON.stringify(value)
  const names = Object.keys(value).sort()
  return `{${names.map((name) => `${JSON.stringify(name)}:${canonical(value[name] as JsonValue)}`)}}`
}

/**
 * Converts a term to expanded JSON-LD.
 * @param coerced a datatype to state even where JSON implies it, because a term of the context requires it.
 */
export function expanded(term: Term, coerced?: string): NodeReference | ValueObject | ListObject {
  if (isList(term)) return { '@list': term.map((item) => expanded(item, coerced)) }
  if (term[0] === '<') return { '@id': term.slice(1) }
  const { text, datatype, language, direction } = literalOf(term)
  if (language || direction) {
    return { '@value': text, ...(language && { '@language': language }), ...(direction && { '@direction': direction }) }
  }
  const native = datatype === STRING ? { '@value': text } : nativeValue(term, text, datatype)
  if (native === undefined) return { '@value': text, '@type': datatype }
  return datatype === coerced ? { '@type': datatype, ...native } : native
}

/** Returns a literal as a JSON value, provided that converting it back gives the same literal. */
function nativeValue(term: string, text: string, datatype: string): ValueObject | undefined {
  if (!NATIVE_TYPES.has(datatype)) return undefined
  try {
    const object = { '@value': JSON.parse(text) as JsonValue, ...(datatype === JSON_TYPE && { '@type': '@json' }) }
    return valueTerm(object) === term ? object : undefined
  } catch {
    // RDF allows any text in a literal, such as "01". It stays a string with its datatype.
    return undefined
  }
}

/** Replaces the ids in a term. */
export function renamed(term: Term, rename: (id: string) => string): Term {
  if (isList(term)) return term.map((item) => renamed(item, rename))
  return term[0] === '<' ? `<${rename(term.slice(1))}` : term
}
