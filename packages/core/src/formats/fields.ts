/** Finds the fields that hold a standard format, for servers and commands, which have no schema. */
import type { Doc } from '../document/full-doc.ts'
import { refuse } from '../errors.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Spec } from '../kernel/spec.ts'
import { FEATURES_FIELD } from '../revocable/features/entries.ts'
import { Struct } from '../types/struct.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Features } from './geojson/features.ts'
import { features } from './geojson/spec.ts'
import { hostedLinkedData, type LinkedData } from './json-ld/linked-data.ts'
import { FIELD } from './json-ld/stored.ts'

/** A field type that is stored as a struct, whose only field names the format. */
export interface Format<Handle> {
  /** The name in messages. */
  readonly name: string
  /** The name of the map inside the stored struct. */
  readonly marker: string
  /** Opens a field without the application's options. */
  readonly spec: Spec<Handle>
}

/** The format of `features()` fields. */
export const geoJsonFormat: Format<Features> = { name: 'GeoJSON', marker: FEATURES_FIELD, spec: features() }

/** The format of `linkedData()` fields. */
export const jsonLdFormat: Format<LinkedData> = { name: 'JSON-LD', marker: FIELD, spec: hostedLinkedData() }

const NAMES_SHOWN_MAX = 10

function holds(container: Container | undefined, { marker }: Format<unknown>): boolean {
  return container instanceof Struct && container[$.find](marker, tags.ormap)?.isBottom() === false
}

/**
 * Returns the name of a root field that has been written in a format: the given one, or by default the only one. Throws
 * `CORE_POSITION_INVALID` with the names to choose from.
 */
export function existingName(doc: Doc, format: Format<unknown>, name?: string): string {
  const all = new Set((doc.find([]) as Struct)[$.parts]().map((field) => field.name))
  const names = [...all].filter((each) => holds(doc.find([each]), format))
  const [found, other] = names.filter((each) => name === undefined || each === name)
  if (found !== undefined && other === undefined) return found
  const missing = `no ${format.name} field${name === undefined ? '' : ` ${JSON.stringify(name)}`}`
  const problem = other === undefined ? missing : `several ${format.name} fields`
  const choices = names.length === 0 ? '' : `; choose from ${JSON.stringify(names.slice(0, NAMES_SHOWN_MAX))}`
  return refuse('CORE_POSITION_INVALID', `the document has ${problem}${choices}`)
}

/** Like `existingName`, but also accepts the name of a field that holds nothing. */
export function writableName(doc: Doc, format: Format<unknown>, name?: string): string {
  if (name === undefined) return existingName(doc, format)
  const present = doc.find([name])
  if (present === undefined || holds(present, format)) return name
  return refuse('CORE_POSITION_INVALID', `the field ${JSON.stringify(name)} holds something other than ${format.name}`)
}

export function existingField<Handle>(doc: Doc, format: Format<Handle>, name?: string): Handle {
  return doc.field(existingName(doc, format, name), format.spec)
}

export function writableField<Handle>(doc: Doc, format: Format<Handle>, name?: string): Handle {
  return doc.field(writableName(doc, format, name), format.spec)
}
