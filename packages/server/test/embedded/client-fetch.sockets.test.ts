/** Connections over HTTP use the client's `fetch`, which is how pages of other origins send their cookies. */
import type { ClientOptions } from '@joinery/client'
import { expect, test } from 'vitest'
import { openHttp, openSocketOrHttp } from '../../../client/src/fallback.ts'
import { openSocket } from '../../../client/src/node.ts'
import { startPeople } from '../live/people.ts'

type Fetch = NonNullable<ClientOptions['fetch']>

test.each([
  ['openHttp', openHttp],
  ['openSocketOrHttp', openSocketOrHttp((url) => openSocket(`${url}/blocked`))],
])('%s signs in with the cookie that `fetch` adds', async (_, open) => {
  const server = await startPeople({
    authenticate: (request) => request.headers.get('cookie') === 'session=ann' && { tenant: 'acme' },
  })
  const withCookie: Fetch = (url, init) => fetch(url, { ...init, headers: { ...init.headers, cookie: 'session=ann' } })
  const client = server.client('ann', { openSocket: open, fetch: withCookie })
  await expect.poll(() => client.status.online).toBe(true)
})

test('a `fetch` that handles only text does not prevent a connection', async () => {
  const server = await startPeople()
  const textOnly: Fetch = async (url, init) => {
    const answer = await fetch(url, init)
    return { status: answer.status, headers: answer.headers, text: () => answer.text() }
  }
  const client = server.client('ann', { openSocket: openHttp, fetch: textOnly })
  await expect.poll(() => client.status.online).toBe(true)
})
