/** The content of a source document, independent of the library that wrote it. */
import type { JsonValue, Path, RichDocument } from '@joinery/core'

interface Node<Kind extends string, Json = JsonValue> {
  readonly kind: Kind
  readonly json: Json
  /** The identity of a shared object in its source, by which a later import recognises it. */
  readonly id?: string
}

export interface MapValue extends Node<'json'> {
  readonly entries: ReadonlyMap<string, Value>
}

export interface ListValue extends Node<'list'> {
  readonly items: readonly Value[]
}

export interface RichValue extends Node<'richText', RichDocument> {
  /** The identities of the nodes other than texts, in document order. Empty if the source has none. */
  readonly nodeIds: readonly string[]
  readonly inline: readonly string[]
  readonly overlapping: readonly string[]
}

export type Value = Node<'lww'> | Node<'text', string> | Node<'pnCounter', number> | MapValue | ListValue | RichValue

/** The type of a root field, by its name in a schema, or `skip` to leave the root out. */
export type RootType = 'text' | 'richText' | 'json' | 'list' | 'lww' | 'pnCounter' | 'skip'

export const rootTypes: readonly RootType[] = ['text', 'richText', 'json', 'list', 'lww', 'pnCounter', 'skip']

/** Content that an import omits or stores in another form. */
export interface Loss {
  /** The root name, keys and indices that lead to the content. */
  readonly path: Path
  /** What happens to it. */
  readonly message: string
}

/** A location in the source document, which collects the losses found there. */
export class Location {
  readonly path: Path
  readonly losses: Loss[]

  constructor(path: Path = [], losses: Loss[] = []) {
    this.path = path
    this.losses = losses
  }

  at(step: string | number): Location {
    return new Location([...this.path, step], this.losses)
  }

  lose(message: string): void {
    this.losses.push({ path: this.path, message })
  }
}

export const plain = (json: JsonValue): Value => ({ kind: 'lww', json })

export function mapOf(entries: readonly (readonly [string, Value])[]): MapValue {
  const json = Object.fromEntries(entries.map(([key, value]) => [key, value.json]))
  return { kind: 'json', json, entries: new Map(entries) }
}

export const listOf = (items: readonly Value[]): ListValue => ({
  kind: 'list',
  json: items.map(({ json }) => json),
  items,
})
