import { inMemory, keyNetwork, secretNetwork } from './networks.ts'
import { testPlacement } from './placement-cases.ts'

const networks = {
  memory: inMemory,
  'TCP with keys': () => keyNetwork('tcp'),
  'WebSocket with a secret': () => secretNetwork('websocket'),
}

for (const [name, create] of Object.entries(networks)) {
  testPlacement(name, () => {
    const network = create()
    return (node) => network.transport({ node, region: 'eu' })
  })
}
