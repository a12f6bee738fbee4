/** Warns of operations on documents without a schema that applications are unlikely to show. */
import type { Doc } from '@joinery/core'
import { isArray } from '@joinery/core/internal'
import type { ServiceParts } from '../../api/assemble.ts'
import { type ContentType, storedType, typeOf } from '../../content/records/types.ts'
import { ServerError } from '../../errors.ts'
import type { Caller, Operation } from '../../types.ts'
import { writtenFields } from './field-types.ts'

/** The number of documents with the same prefix that a strict operation is compared with. */
const NEIGHBOURS = 8

interface Write {
  readonly field: string
  readonly type: ContentType
  readonly isStrict: boolean
}

export async function invisibleWrites(
  parts: ServiceParts,
  caller: Caller,
  id: string,
  ops: readonly Operation[],
): Promise<string[]> {
  const writes = [...new Map(ops.flatMap(writeOf).map((write) => [write.field, write])).values()]
  const own = parts.registry.peek({ tenant: caller.tenant, id })?.doc
  const warnings = new Map<string, string>()
  const compare = (doc: Doc, where: string, some: readonly Write[]): void => {
    const stored = writtenFields(doc.find([]))
    for (const { field, type } of some) {
      const other = stored.find(([name, each]) => name === field && storedType(typeOf(each)) !== storedType(type))?.[1]
      if (other === undefined || warnings.has(field)) continue
      const found = `"${field}" was written as "${type}", but has the type "${typeOf(other)}" in ${where}`
      warnings.set(field, `${found}: an application shows only the type that its schema has`)
    }
  }
  if (own !== undefined) compare(own, 'this document', writes)
  const strict = writes.filter(({ isStrict }) => isStrict)
  const prefix = id.slice(0, id.lastIndexOf('/') + 1)
  if (strict.length > 0 && prefix !== '') {
    await eachNeighbour(parts, caller, prefix, (other, doc) => compare(doc, `"${other}"`, strict))
  }
  return [...warnings.values()]
}

function writeOf({ path, of, strict }: Operation): Write[] {
  if (!isArray(path) || (path.length > 1 && !isArray(of))) return []
  const type = (isArray(of) ? of[0] : of) as ContentType
  // A request may call a record a map.
  return type === 'ormap' ? [] : [{ field: `${path[0]}`, type, isStrict: strict === true }]
}

async function eachNeighbour(
  { reader }: ServiceParts,
  caller: Caller,
  prefix: string,
  visit: (id: string, doc: Doc) => void,
): Promise<void> {
  try {
    for (const { id } of (await reader.list(caller, { prefix, limit: NEIGHBOURS })).documents) {
      await reader.read(caller, id, async ({ doc }) => visit(id, doc))
    }
  } catch (error) {
    // The caller may not list documents, or one has just been deleted.
    if (!(error instanceof ServerError)) throw error
  }
}
