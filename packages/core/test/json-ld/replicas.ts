import { expect } from 'vitest'
import { Doc, defineSchema } from '../../src/index.ts'
import { type LinkedData, linkedData, parseJsonLd } from '../../src/json-ld.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

export const EX = 'https://example.org/'
export const XSD = 'http://www.w3.org/2001/XMLSchema#'
export const context = {
  '@vocab': EX,
  ex: EX,
  steps: { '@container': '@list' },
  knows: { '@type': '@id' },
  count: { '@type': `${XSD}integer` },
}
export const field = linkedData({ context, single: ['name'], text: ['about'] })
export const schema = defineSchema({ data: field })

export const open = (name: string, data = field) =>
  new Doc({ schema: defineSchema({ data }), actor: testActor(name), incarnation: INCARNATION })
/** A replica without the options of the schema. */
export const host = () => open('host', linkedData())
export type Replica = ReturnType<typeof open>

export const edit = (doc: Replica, mutate: (data: LinkedData) => unknown) => doc.change((root) => mutate(root.data))
export const file = (members: object) => parseJsonLd({ '@context': context, '@id': 'ex:a', ...members })
export const nodeIn = (doc: Replica) => doc.root.data.node(`${EX}a`)

export async function set(doc: Replica, members: object) {
  const value = await file(members)
  return edit(doc, (data) => data.set(value))
}

export function send(from: Replica, to: Replica): void {
  to.apply(from.changesSince(to.version()) ?? from.snapshot())
}

/** Exchanges all changes, and checks that the replicas show the same. */
export function sync(...docs: Replica[]): void {
  for (const from of docs) for (const to of docs) if (from !== to) send(from, to)
  for (const doc of docs) expect(doc.toJSON()).toEqual(docs[0]?.toJSON())
}
