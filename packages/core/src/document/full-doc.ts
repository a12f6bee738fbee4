/**
 * A document that knows every type of this build, whatever its schema says, so that it keeps and passes on what newer versions of the schema
 * add. Use it unless each kilobyte counts and the schema will not change (`SchemaDoc`).
 */
import type { JsonValue } from '../codec/json.ts'
import { SchemaDoc } from './doc.ts'
import type { DocOptions, NewDocOptions } from './doc-types.ts'
import { keepCompiled } from './keep-compiled.ts'
import { allTypes } from './registry.ts'
import type { FieldSpecs, JsonOf } from './schema.ts'

let isFirst = true

export class Doc<S extends FieldSpecs = FieldSpecs, J extends JsonValue = JsonOf<S>> extends SchemaDoc<S, J> {
  constructor(options: NewDocOptions<S>) {
    super(Object.assign({}, options, { types: options.types ?? allTypes }))
    if (isFirst) isFirst = false
    else keepCompiled(Doc, options.schema)
  }

  /**
   * Loads a document from what was stored: a snapshot, changes or bundles, in order. The actor continues after its last change in them.
   * Throws like `SchemaDoc.load`.
   */
  static override load<S extends FieldSpecs = FieldSpecs>(
    parts: Uint8Array | readonly Uint8Array[],
    options: DocOptions<S>,
  ): Doc<S> {
    return new Doc<S>({ ...options, incarnation: '' }).resume(parts)
  }
}
