/** Finds the stored values that a schema does not show. */
import { type Container, LwwRegister } from '@joinery/core'
import type { FieldType } from '@joinery/core/json-schema'
import type { ServiceParts } from '../../api/assemble.ts'
import { contentOf, isContainer } from '../../content/records/places.ts'
import { typeOf } from '../../content/records/types.ts'
import { documentAttributes } from '../../documents/attributes.ts'
import { readUncached } from '../lists/read-uncached.ts'
import { elementsOf, fieldIn, hasType, isRecord, writtenFields } from './field-types.ts'
import { schemaLimits } from './limits.ts'
import type { RegisteredSchema } from './registered-schema.ts'
import type { SchemaReport } from './types.ts'

interface Replacement {
  readonly tenant: string
  readonly schema: RegisteredSchema
  /** Returns the schema that a document has now. */
  readonly formerOf: (id: string) => RegisteredSchema | undefined
  /** Whether a schema with a longer prefix applies to a document. */
  readonly isOverridden: (id: string) => boolean
}

export async function reportOn(parts: ServiceParts, replacement: Replacement): Promise<SchemaReport> {
  const { tenant, schema, formerOf, isOverridden } = replacement
  const { prefix, types, migrations } = schema.description
  const page = await parts.store.documents(tenant, { prefix, limit: schemaLimits.examinedMax })
  const heads = page.items.filter((head) => documentAttributes(head).type === 'doc' && !isOverridden(head.key.id))
  const hidden = new Map<string, SchemaReport['hidden'][number]>()
  let unmigrated = 0
  for (const { key } of heads) {
    await readUncached(key, parts, (loaded) => {
      if (loaded?.doc === undefined) return
      const [root, former] = [loaded.doc.find([]) as Container, formerOf(key.id)?.description]
      if (schema.missingMigration(loaded.doc) !== undefined) unmigrated += 1
      // A new migration is expected to leave old fields behind.
      if (migrations !== undefined && migrations.at(-1) !== former?.migrations?.at(-1)) return
      const known = former && hiddenIn(root, former.types)
      for (const [name, [path, storedAs]] of hiddenIn(root, types)) {
        const { documents = 0, example = key.id } = hidden.get(name) ?? {}
        if (!known?.has(name)) hidden.set(name, { path, storedAs, documents: documents + 1, example })
      }
    })
  }
  return { prefix, examined: heads.length, isComplete: !page.cursor, unmigrated, hidden: [...hidden.values()] }
}

function hiddenIn(root: Container, types: FieldType): Map<string, readonly [path: string, storedAs: string]> {
  const hidden = new Map<string, readonly [string, string]>()
  const visit = (stored: Container, type: FieldType | undefined, path: readonly string[]): void => {
    if (type === undefined || !hasType(stored, type)) {
      const isEmpty = stored instanceof LwwRegister && (stored.value ?? null) === null
      if (!isEmpty) hidden.set(`${path.join('.')} ${typeOf(stored)}`, [path.join('.'), typeOf(stored)])
    } else if (isRecord(type)) {
      for (const [name, field] of writtenFields(stored)) visit(field, fieldIn(type, name), [...path, name])
    } else {
      const inner = elementsOf(type)
      if (inner !== undefined)
        for (const each of contentOf(stored)) if (isContainer(each)) visit(each, inner, [...path, '*'])
    }
  }
  visit(root, types, [])
  return hidden
}
