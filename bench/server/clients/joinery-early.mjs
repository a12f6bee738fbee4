/** The whole SDK with `receiveEarly`. */
import { receiveEarly } from '../../../packages/client/dist/early.js'
import { createClient } from '../../../packages/client/dist/index.js'
import { CountingSocket } from './counting-socket.mjs'
import { schema } from './joinery.mjs'

export function connect({ port, name, node }) {
  const socket = new CountingSocket()
  const openSocket = (url) => socket.open(url)
  const client = createClient({ url: `http://127.0.0.1:${port}`, tenant: 'bench', nodeId: node, openSocket })
  receiveEarly(client)
  const doc = client.open(name, schema)
  return {
    ready: doc.loaded,
    set: (key, value) => doc.change(({ times }) => times.setLww(key, value)),
    onSet(listener) {
      doc.subscribe(({ origin, patches }) => {
        if (origin === 'local') return
        for (const { path, value } of patches) if (path[0] === 'times') listener(path[1], value)
      })
    },
    get isSaved() {
      return doc.status.pending === 0
    },
    mute: () => socket.mute(),
    close: () => client.close(),
  }
}
