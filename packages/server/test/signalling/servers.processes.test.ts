// Release test: starts PostgreSQL for one scenario.
import { createDatabase, freePort } from '@joinery/test-servers'
import { it, onTestFinished } from 'vitest'
import { startPeople } from '../live/people.ts'
import { expectIntroduction, join } from './pages.ts'

it('introduces the pages of different servers', async () => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  const start = async () =>
    startPeople({
      store: postgres.url,
      peers: { listen: `tcp://127.0.0.1:${await freePort()}`, secret: 's'.repeat(32) },
    })
  const [here, there] = [await start(), await start()]
  await expectIntroduction(here, there)
  const [ann, ben] = [await join(here, 'ann', { id: 'other' }), await join(there, 'ben', { id: 'other' })]
  await Promise.all([ann.hears('page', { page: ben.page }), ben.hears('page', { page: ann.page })])
  await there.sync.close()
  await ann.hears('left', { page: ben.page, reason: 'gone' })
})
