/** The terms of a context, as TypeScript sees them. Compiled by `json-of.processes.test.ts`, never run. */
import { type Actor, Doc, defineSchema, orMap } from '../../src/index.ts'
import { type LinkedDataJson, linkedData, rdfStore, toNQuads } from '../../src/json-ld.ts'

declare const actor: Actor

const context = { name: 'https://schema.org/name' }
const schema = defineSchema({ data: linkedData({ context, single: ['name'] }), byKey: orMap(linkedData()) })
const doc = new Doc({ schema, actor, incarnation: 'typing' })

doc.root.data.create({ '@type': 'urn:tree', name: 'Oak' }).add('urn:height', 3)
doc.root.byKey.set('k', doc.root.data.toJSON()).get('k')?.node('a').get('anything')
doc.toJSON().data satisfies LinkedDataJson | undefined
toNQuads(doc.root.data)
rdfStore(doc, (root) => root.data)

// @ts-expect-error The context has no such term.
doc.root.data.node('a').get('nmae')
// @ts-expect-error The context has no such term.
linkedData({ context, text: ['nmae'] })
