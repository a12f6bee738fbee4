/** Converts one document, using the application's own copy of Yjs or Automerge. */
import type { FieldSpecs, JsonValue, Schema } from '@joinery/core'
import { type Automerge, automergeSource } from './automerge/open.ts'
import { ImportError } from './errors.ts'
import { advance } from './replica.ts'
import { schemaCodeOf, schemaOf, shapesOf } from './schema.ts'
import type { OpenSource } from './source.ts'
import { type Loss, type RootType, rootTypes } from './value.ts'
import { yjsSource } from './yjs/open.ts'
import type { Yjs } from './yjs/xml.ts'

/** Options of `fromYjs` and `fromAutomerge`. */
export interface ConvertOptions {
  /** The types of roots, by name. Other roots get the type that fits their content; unknown names are ignored. */
  readonly roots?: Readonly<Record<string, RootType>>
}

/** The content of a Yjs or Automerge document. It has been written to a Joinery document and compared. */
export interface Converted {
  /** The roots as plain data, with rich text as ProseMirror JSON. Empty Yjs roots have no type, and are omitted. */
  readonly value: Readonly<Record<string, JsonValue>>
  /** A schema with a field for each root. */
  readonly schema: Schema<FieldSpecs>
  /** The source code of that schema. */
  readonly schemaCode: string
  /** Everything that `value` omits or has in another form, apart from the history. */
  readonly losses: readonly Loss[]
}

/**
 * Converts a Yjs document, without modifying it. Throws `ImportError`.
 * @param library the module `yjs`, version 13.
 * @param source a `Y.Doc`, an update in either encoding, or an array of updates.
 */
export function fromYjs(library: Record<'readUpdate', unknown>, source: object, options?: ConvertOptions): Converted {
  if (typeof library?.readUpdate !== 'function') throw new TypeError('expected the module "yjs" as the first argument')
  const Y = library as Yjs
  return convert(yjsSource(Y), source instanceof Y.Doc ? Y.encodeStateAsUpdate(source) : source, options)
}

/**
 * Converts an Automerge document, without modifying it. Throws `ImportError`.
 * @param library the module `@automerge/automerge`, version 3, which also reads the files of version 2.
 * @param source a document, the result of `save`, or an array of saved documents and changes.
 */
export function fromAutomerge(library: Record<'load', unknown>, source: object, options?: ConvertOptions): Converted {
  if (typeof library?.load !== 'function') {
    throw new TypeError('expected the module "@automerge/automerge" as the first argument')
  }
  const A = library as Automerge
  return convert(automergeSource(A), A.isAutomerge(source) ? A.save(source) : source, options)
}

function convert(open: OpenSource, source: unknown, options: ConvertOptions = {}): Converted {
  const parts = [source].flat().map((part) => (part instanceof ArrayBuffer ? new Uint8Array(part) : part))
  if (parts.length === 0 || !parts.every((part) => part instanceof Uint8Array)) {
    throw new ImportError('IMPORT_UNREADABLE', 'expected a document, a Uint8Array, or a non-empty array of Uint8Arrays')
  }
  const roots = new Map(Object.entries(options.roots ?? {}))
  for (const type of roots.values()) {
    if (!rootTypes.includes(type)) throw new TypeError(`expected one of ${rootTypes.join(', ')}, got ${type}`)
  }
  const { fields, losses } = advance({ open, parts, roots, incarnation: 'conversion' })
  const shapes = shapesOf(fields)
  const value = fields.json as Converted['value']
  return { value, schema: schemaOf(shapes), schemaCode: schemaCodeOf(shapes), losses }
}
