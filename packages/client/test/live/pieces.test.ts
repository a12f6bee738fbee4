/** Single parts of what keeps a document on a device, where a scenario would meet the case only now and then. */
import { defineSchema, orSet, SchemaDoc } from '@joinery/core'
import { expect, it } from 'vitest'
import { drawActor } from '../../src/common/host.ts'
import { localChange, nameOf } from '../../src/local/pending-changes.ts'
import { forIncarnation } from '../../src/local/restamp.ts'

const schema = defineSchema({ tags: orSet<string>() })

it('edits of several tabs keep their order when they are written anew', () => {
  const docs = ['one', 'two'].map(
    (node) => new SchemaDoc({ schema, incarnation: 'first', actor: drawActor(node, () => 1_700_000_000_000) }),
  ) as [SchemaDoc, SchemaDoc]
  const changes = [0, 1, 0, 1].map((tab, i) => {
    const doc = docs[tab] as SchemaDoc<(typeof schema)['fields']>
    const bytes = doc.change((root) => root.tags.add(`${i}`)) as Uint8Array
    // Each tab counts for itself.
    return localChange(bytes, tab === 0 ? 9 + i : i, 'written')
  })
  expect(forIncarnation(changes, 'second').map(nameOf)).toEqual(changes.map(nameOf))
})
