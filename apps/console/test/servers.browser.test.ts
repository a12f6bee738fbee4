// Release test: drives a whole application in browsers.
/** The console of one of two servers on one PostgreSQL shows both. */
import { randomBytes } from 'node:crypto'
import { postgresStore } from '@joinery/storage/postgres'
import { createDatabase } from '@joinery/test-servers'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { it } from 'vitest'
import { PeerNetwork } from '../../../packages/server/src/index.ts'
import { type ConsoleServer, startConsole } from '../../../packages/server/test/console/console-server.ts'
import { accessible, FOLDER, live, openPage, shows, stopping } from './pages.ts'
import { connect, planSchema } from './server-stage.ts'

const secret = randomBytes(32)

async function start(url: string): Promise<ConsoleServer> {
  const store = await postgresStore({ url })
  stopping(() => store.close())
  const scheduler = nodeScheduler(() => performance.now())
  const limits = { answerMsMax: 10_000, busyMsMax: 10_000 }
  const network = new PeerNetwork({ listen: 'tcp://127.0.0.1:0', secret, random: randomBytes, scheduler, limits })
  stopping(() => network.close())
  const at = await startConsole({ folder: FOLDER, store, network, limits: { loadStepMs: 50 } })
  stopping(at.close)
  return at
}

it('shows connections of all servers, or of the chosen one', async () => {
  const postgres = await createDatabase()
  stopping(() => postgres.remove())
  const [here, there] = [await start(postgres.url), await start(postgres.url)]
  connect(here, 'near', '').open('plans/a', planSchema)
  connect(there, 'far', '').open('plans/a', planSchema)
  const page = await openPage(`${here.server.url}/console/#connections`)
  await live(page)
  const nodes = async () => (await page.locator('tbody th').allTextContents()).sort()
  await shows(nodes).toEqual(['far', 'near'])
  const servers = page.getByRole('combobox', { name: /^Server/ })
  await servers.selectOption({ index: 1 })
  await shows(nodes).toEqual(['near'])
  await servers.selectOption({ index: 2 })
  await shows(nodes).toEqual(['far'])
  await accessible(page)
  await page.getByRole('link', { name: 'Load' }).click()
  await shows(() => servers.inputValue()).not.toBe('')
  await accessible(page)
})
