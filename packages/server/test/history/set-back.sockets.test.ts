/** A database is set back under a running server, which has read earlier versions before. */
import { expect, test } from 'vitest'
import { startSite } from '../permissions/set-back-site.ts'

test('a restore writes the version that the log has now', async () => {
  const site = await startSite()
  const restore = async (version: number) => site.call('backend', 'POST', 'docs/plan/restore', { version })
  await site.create('a')
  await site.backUp()
  for (const item of ['lost', 'b']) await site.write(item)
  await restore(2)
  await site.restore('running')
  await expect.poll(() => site.read()).toEqual(['a'])
  for (const item of ['new', 'c']) await site.write(item)
  await restore(2)
  expect(await site.read()).toEqual(['a', 'new'])
})
