/** `stalling-server.mjs STORE PORT`: a server that finishes no commit after a message from its parent. */
import { createServer } from 'node:http'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import { createSyncServer } from '../../../server/dist/index.js'

const [url, port] = process.argv.slice(2)
let isStalled = false
const store = new Proxy(await openStore(parseStoreUrl(url)), {
  get(target, name) {
    if (name === 'commit') return (commit) => (isStalled ? new Promise(() => {}) : target.commit(commit))
    return typeof target[name] === 'function' ? target[name].bind(target) : target[name]
  },
})
const sync = await createSyncServer({ store })
createServer(sync.handler)
  .on('upgrade', sync.upgrade)
  .listen(Number(port), '127.0.0.1', () => process.send('listening'))
process.on('message', () => {
  isStalled = true
  process.send('stalled')
})
