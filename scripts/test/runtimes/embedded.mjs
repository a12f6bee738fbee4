import { createServer } from 'node:http'
import { createSyncServer } from 'joinery/server'

const [host, port] = process.argv[2].split(':')
const sync = await createSyncServer({ store: 'sqlite:app.sqlite', authenticate: () => ({ tenant: 'home' }) })
const server = createServer(sync.handler).on('upgrade', sync.upgrade)
server.listen(Number(port), host, () => console.log('listening'))
process.once('SIGTERM', async () => {
  await sync.close()
  server.close()
})
