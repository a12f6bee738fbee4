/** Registered schemas. */
import { warningsOfPaths } from '@joinery/sync/internal'
import type { Feature } from '../../feature.ts'
import { PlainDocuments } from './plain-documents.ts'
import type { SchemaBook } from './schema-book.ts'
import { SchemaEditor } from './schema-editor.ts'
import type { TenantSchemas } from './types.ts'

export const schemasFeature: Feature<{ schemas?: SchemaBook | undefined }, { schemas?: TenantSchemas | undefined }> = {
  attach(parts, { schemas: book }) {
    if (book === undefined) return undefined
    const [editor, documents] = [new SchemaEditor(parts, book), new PlainDocuments(parts, book)]
    const schemas: TenantSchemas = {
      list: ({ tenant }) => book.all(tenant).map(({ description }) => description),
      push: (caller, given, { dryRun = false } = {}) => editor.push(caller, given, dryRun),
      remove: (caller, prefix) => editor.remove(caller, prefix),
      defaults: ({ tenant }, id) => book.of({ tenant, id })?.listDefaults ?? Object.create(null),
      searchWarnings({ tenant }, prefix, searched) {
        const own = book.of({ tenant, id: prefix })
        if (own === undefined) return []
        const all = [own, ...book.all(tenant).filter(({ description }) => description.prefix.startsWith(prefix))]
        return warningsOfPaths(
          all.map(({ description }) => description.types),
          prefix,
          searched,
        )
      },
      covers: ({ tenant }, id) => book.of({ tenant, id }) !== undefined,
      get: (caller, id, { version } = {}) => documents.get(caller, id, version),
      put: (caller, id, request) => documents.put(caller, id, request),
    }
    return {
      api: { schemas },
      schemas: {
        declared(key, doc) {
          const schema = book.of(key)
          return schema?.missingMigration(doc) === undefined ? schema?.declared : undefined
        },
        incarnationSuffix: (key) => book.of(key)?.incarnationSuffix,
        migrate: (caller, id) => documents.migrate(caller, id),
        checkEdit: (key, doc, door) => book.of(key)?.checkEdit(doc, door),
      },
    }
  },
}
