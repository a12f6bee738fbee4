import { it } from 'vitest'
import { nodeStarter } from '../../../packages/cli/test/placed-nodes.ts'
import { accessible, live, openPage, shows } from './pages.ts'

it('shows rules, a waiting handover and shards with too few copies', async () => {
  const start = await nodeStarter()
  const tokyo = await start('tokyo', 'asia')
  const paris = await start('paris', 'eu')
  const page = await openPage(tokyo.url)
  await live(page)
  await page.getByText('There are no rules').waitFor()
  await tokyo.set('eu/a', [{ path: ['n'], of: 'lww', set: 1 }], { replicated: true })
  await tokyo.run('place', 'shop/*', '--nodes', 'paris,tokyo', '--lazy')
  await paris.kill()
  await tokyo.run('place', 'eu/*', '--region', 'eu')
  await page.getByText('Waiting for paris.').waitFor()
  await page.getByRole('row', { name: /^eu\/\*.*256 with too few copies/ }).waitFor()
  await accessible(page)
  await start('paris', 'eu')
  await shows(() => page.getByText('1 done').count()).toBe(1)
  await page.close()
})

it('says that a node has never synced', async () => {
  const start = await nodeStarter()
  await (await start('seed', 'eu')).kill()
  const page = await openPage((await start('paris', 'eu')).url)
  await page.getByRole('alert').getByText('This node has never synced').waitFor()
  await accessible(page)
  await page.close()
})
