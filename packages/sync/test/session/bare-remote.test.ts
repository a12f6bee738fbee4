import { Doc, defineSchema, isShortBundle, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { expect, test } from 'vitest'
import { RemoteDocument } from '../../src/index.ts'
import { BareRemote } from '../../src/internal.ts'
import { connectedClient, subscribed } from './client.ts'

const schema = defineSchema({ body: text() })

test.each([
  { Remote: BareRemote, shortens: false },
  { Remote: RemoteDocument, shortens: true },
])('$Remote.name asks for short bundles and sends them: $shortens', ({ Remote, shortens }) => {
  const actor = newActor('ben')
  const doc = new Doc({ schema, actor, incarnation: 'life' })
  const bytes = doc.change(({ body }) => body.append('a')) as Uint8Array
  const pending = [{ bytes, actor: actor.id, last: 1, state: 'written' as const }]
  const { session, followed, said, hear, connect } = connectedClient(schema, actor)
  session.unfollow(followed)
  session.disconnected()
  session.add(new Remote({ id: 'd', type: 'doc', actor, doc, make: () => doc, pending: () => pending }, {}))
  connect()
  expect(said.at(-1)).toMatchObject({ kind: 'subscribe', shortens })
  hear(subscribed(2))
  expect(said.flatMap((frame) => (frame.kind === 'changes' ? isShortBundle(frame.payload) : []))).toEqual([shortens])
})
