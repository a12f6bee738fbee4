import { randomUUID } from 'node:crypto'
import { createDatabase } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { type PeopleServer, startPeople } from '../live/people.ts'

test('requests with one key that overlap on two servers create one invitation', async () => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  const servers = [await startPeople({ store: postgres.url }), await startPeople({ store: postgres.url })]
  const [{ call }] = servers as [PeopleServer]
  await call('ann', 'PUT', 'docs/plan', { type: 'lww', value: 1 })
  for (let round = 1; round <= 10; round += 1) {
    const key = { 'Idempotency-Key': randomUUID() }
    const invite = (at: PeopleServer) => at.call('ann', 'POST', 'docs/plan/invitations', { role: 'reader' }, key)
    const first = (await Promise.all(servers.map(invite))).find(({ status }) => status === 201)
    for (const at of servers) expect((await invite(at)).json).toEqual(first?.json)
    await expect
      .poll(async () => (await call('ann', 'GET', 'docs/plan/invitations')).json.invitations)
      .toHaveLength(round)
  }
})
