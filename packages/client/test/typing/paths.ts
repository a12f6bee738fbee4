/** Literal paths are checked against the schema. Compiled by `typing.processes.test.ts`, never run. */
import type { DocAccess, DocOf, OpenDoc } from '@joinery/client'
import { defineSchema, type FieldSpecs, list, lww, type Path } from '@joinery/core'

const schema = defineSchema({ title: lww<string>(), steps: list<string>() })
declare const doc: DocOf<typeof schema>
declare const name: string
declare const names: string[]
declare const path: Path | undefined

doc.access.mayWrite()
doc.access.mayWrite([])
doc.access.mayWrite(['title'])
doc.access.mayWrite(['steps', 0])
// @ts-expect-error: the schema has no such field.
doc.access.mayWrite(['titel'])

doc.access.mayWrite([name])
doc.access.mayWrite([`step-${name}`])
doc.access.mayWrite([...names, 'title'])
doc.access.mayWrite(names)
doc.access.mayWrite(path)
export const writable: boolean[] = [['title'], names].map(doc.access.mayWrite)

export const untyped: DocAccess = doc.access
untyped.mayWrite(['anything'])
export const released: { mayWrite: (path?: Path) => boolean } = doc.access
export const fake: DocAccess = { ...untyped, mayWrite: (path) => path?.[0] === 'title' }

export function generic<S extends FieldSpecs>({ access }: OpenDoc<S>, field: keyof S & string): boolean {
  return access.mayWrite(['title']) && access.mayWrite([field]) && access.mayWrite(names)
}
export const byName = <N extends string>(field: N): boolean => untyped.mayWrite([field])
export const ofSchema = <N extends keyof typeof schema.fields>(field: N): boolean => doc.access.mayWrite([field])
export const anyDoc: OpenDoc = doc
