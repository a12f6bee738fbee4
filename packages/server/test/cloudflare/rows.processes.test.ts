/** The rows that Cloudflare bills for edits. `bench/cloudflare` measures them for longer. */
import { defineSchema, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { startTenants } from './tenants.ts'

const schema = defineSchema({ body: text() })
const EDITS = 120

test('a stream of edits shares rows, and what was acknowledged survives SIGKILL', async () => {
  // The long interval keeps the count independent of the machine's speed.
  const serviceLimits = { commitIntervalMs: 500 }
  const { workerd, call, client } = await startTenants({ acme: { serviceLimits } }, 'billed-worker.ts')
  const written = async () =>
    ((await (await fetch(`${workerd.url}/billed`)).json()) as { rowsWritten: number }).rowsWritten
  const ann = client('ann')
  const doc = ann.open('note', schema)
  await doc.loaded
  const before = await written()
  for (let i = 0; i < EDITS; i += 1) {
    doc.change(({ body }) => body.insert(i, 'a'))
    await pace(1000 / 60)
  }
  await doc.saved()
  expect(((await written()) - before) / EDITS).toBeLessThan(0.3)
  await ann.close()
  await workerd.restart()
  expect(await (await call('GET', 'acme/v1/docs/note')).json()).toMatchObject({ value: { body: 'a'.repeat(EDITS) } })
})
