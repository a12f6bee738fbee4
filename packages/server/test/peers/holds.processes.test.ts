/** Holds where two servers share one PostgreSQL. */
import { createDatabase } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { connectedServers, patient } from './servers.ts'

test("a hold binds the other server, and outlasts that server's own holds and writes", async () => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  const [one, other] = (await connectedServers(postgres.url, patient)).map(({ service }) => service)
  const as = (node: string) => ({ tenant: 'acme', node })
  const ops = Array.from({ length: 5 }, () => ({ type: 'increment' }))
  const count = () => other!.ops(as('counter'), 'd', { type: 'gcounter', since: { version: 0 }, ops })
  await count()
  const later = Array.from({ length: 8 }, (_, i) => other!.get(as(`queue ${i}`), 'd', { holdsFrom: 4 }))
  await Promise.all([one!.get(as('queue'), 'd', { holdsFrom: 2 }), ...later])
  await count()
  await other!.compact({ scope: {}, keepVersions: 1 })
  expect((await one!.get(as('queue'), 'd', { version: 2 })).value).toBe(2)
  await expect(one!.get(as('queue'), 'd', { version: 1 })).rejects.toMatchObject({ code: 'VERSION_GONE' })
})
