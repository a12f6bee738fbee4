import { openHttp } from '@joinery/client/fallback'
import { defineSchema, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { startPeople } from './people.ts'

/** Returns a `fetch` that queues requests beyond six, as browsers do over HTTP/1.1. */
function browserFetch(): typeof fetch {
  const queue: (() => void)[] = []
  let free = 6
  return async (url, init) => {
    free -= 1
    if (free < 0) await new Promise<void>((resolve) => queue.push(resolve))
    return fetch(url, init).finally(() => {
      free += 1
      queue.shift()?.()
    })
  }
}

test('the long polls of many tabs leave their browser a connection', async () => {
  const { client } = await startPeople({ limits: { waitMsMax: 3_600_000 } })
  const options = { nodeId: 'laptop', openSocket: openHttp, fetch: browserFetch() }
  for (const id of 'abcdefg') {
    const doc = client('ann', options).open(id, defineSchema({ body: text() }))
    await doc.loaded
    doc.change(({ body }) => body.append(id))
    await doc.saved()
    expect(doc.status.connection).toBe('live')
  }
})
