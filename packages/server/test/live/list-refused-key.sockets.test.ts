/** A list does not wait for a connection that the client has given up. */
import { collection } from '@joinery/client'
import { defineSchema, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { authenticate, startPeople } from './people.ts'

const options = { schema: defineSchema({ title: text() }), fields: ['title'] } as const

test.each([{}, { search: 'budget' }])('the list %j reports a refused key until it is accepted', async (query) => {
  let isAccepted = false
  const at = await startPeople({ authenticate: (...request) => isAccepted && authenticate(...request) })
  const client = at.client('ann')
  const find = () => collection(client, 'plans/', options).find(query)
  const first = find()
  await first.loaded
  const later = find()
  await later.loaded
  for (const each of [first, later]) expect(each).toMatchObject({ isLive: false, refusal: expect.any(String) })
  isAccepted = true
  client.connectNow()
  await expect.poll(() => [first.isLive, first.refusal]).toEqual([true, undefined])
})
