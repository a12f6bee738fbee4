import { readFileSync } from 'node:fs'
import { defineSchema } from '@joinery/core'
import { expect, test } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'

test('the client tells the server the version of its package', async () => {
  const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'))
  const { client, logged } = await startPeople()
  client('ann').open('plan', defineSchema({}))
  await expect.poll(() => logged.join()).toContain('session began')
  expect(logged.join()).toContain(`"joinery-client/${version}"`)
})
