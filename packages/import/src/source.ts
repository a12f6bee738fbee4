/** The interface to another CRDT library, and the choice of types for a document's roots. */
import { ImportError } from './errors.ts'
import { richOf } from './rich/value.ts'
import { Location, type Loss, listOf, type MapValue, mapOf, plain, type RootType, type Value } from './value.ts'

/** An open document of another library. */
export interface Source {
  readonly names: readonly string[]
  /** Converts a root. Returns undefined if it is empty, and its type therefore unknown. */
  read(name: string, location: Location, type: RootType | undefined): Value | undefined
  /** Encodes the whole document, for a later merge. */
  save(): Uint8Array
  close(): void
}

/** Opens the merge of some updates and an `earlier` result of `save`. Throws `ImportError`. */
export type OpenSource = (parts: readonly Uint8Array[], earlier?: Uint8Array) => Source

export type Roots = ReadonlyMap<string, RootType>

export interface Content {
  readonly fields: MapValue
  readonly losses: readonly Loss[]
  /** The result of `Source.save`. */
  readonly saved: Uint8Array
}

export const EMPTY: Readonly<Record<Value['kind'], Value>> = {
  text: { kind: 'text', json: '' },
  richText: richOf([]),
  json: mapOf([]),
  list: listOf([]),
  lww: plain(null),
  pnCounter: { kind: 'pnCounter', json: 0 },
}

/** Converts all roots, and closes the source. */
export function readContent(source: Source, roots: Roots): Content {
  const top = new Location()
  try {
    const fields = source.names.toSorted().flatMap((name) => {
      const value = readRoot(source, name, roots.get(name), top.at(name))
      return value ? [[name, value] as const] : []
    })
    return { fields: mapOf(fields), losses: top.losses, saved: source.save() }
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause
    throw new ImportError('IMPORT_UNSUPPORTED', 'the document is too large or too deeply nested', { cause })
  } finally {
    source.close()
  }
}

function readRoot(source: Source, name: string, type: RootType | undefined, location: Location): Value | undefined {
  if (type === 'skip') return void location.lose('the root is skipped')
  const value = source.read(name, location, type)
  if (type === undefined || type === value?.kind) return value
  if (value?.json === null) location.lose(`null becomes an empty ${type}`)
  if (value === undefined || value.json === null) return EMPTY[type]
  const { json } = value
  if (type === 'lww') return plain(json)
  if (type === 'text' && typeof json === 'string') return { kind: type, json }
  if (type === 'pnCounter' && Number.isSafeInteger(json)) return { kind: type, json: json as number }
  throw new ImportError('IMPORT_UNSUPPORTED', `the root "${name}" is of type ${value.kind}, and cannot become ${type}`)
}
