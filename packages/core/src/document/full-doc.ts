/**
 * A document that supports every container type regardless of its schema, so it preserves and forwards fields added by
 * newer schemas. Use `SchemaDoc` instead only if bundle size is critical and the schema will not change.
 */
import type { JsonValue } from '../codec/json.ts'
import { SchemaDoc } from './doc.ts'
import type { DocOptions, NewDocOptions } from './doc-types.ts'
import { keepCompiled } from './keep-compiled.ts'
import { allTypes } from './registry.ts'
import type { FieldSpecs, JsonOf } from './schema.ts'

let isFirst = true

/**
 * A document that supports all types, so it keeps and forwards fields that newer schemas have added. Its methods are
 * those of `SchemaDoc`.
 */
export class Doc<S extends FieldSpecs = FieldSpecs, J extends JsonValue = JsonOf<S>> extends SchemaDoc<S, J> {
  constructor(options: NewDocOptions<S>) {
    super(Object.assign({}, options, { types: options.types ?? allTypes }))
    if (isFirst) isFirst = false
    else keepCompiled(Doc, options.schema)
  }

  /**
   * Loads a document from stored snapshots, changes or bundles, in order. The actor resumes after its last change.
   * Throws the same errors as `SchemaDoc.load`.
   */
  static override load<S extends FieldSpecs = FieldSpecs>(
    parts: Uint8Array | readonly Uint8Array[],
    options: DocOptions<S>,
  ): Doc<S> {
    return new Doc<S>({ ...options, incarnation: '' }).resume(parts)
  }
}
