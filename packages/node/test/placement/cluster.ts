/** Three nodes in one process: paris and berlin in the region `eu`, and tokyo in `asia`. */
import { memoryStore } from '@joinery/storage/memory'
import { documentValue, type Store } from '@joinery/sync'
import { type JoineryNode, type NodeOptions, placementOf } from '../../src/index.ts'
import { closing, testNetwork, until } from '../nodes.ts'

export const inEurope = { pattern: 'eu/*', copies: 2, regions: ['eu'] }

export async function threeNodes(ofTokyo: Partial<NodeOptions> = {}) {
  const network = testNetwork()
  const paris = await network.start({ node: 'paris', region: 'eu' })
  const start = async (node: string, options: Partial<NodeOptions>): Promise<JoineryNode> => {
    const started = await network.start({ node, region: 'eu', ...options })
    started.join(paris.status().address)
    return started
  }
  const store = ofTokyo.store ?? closing(memoryStore())
  const startTokyo = () => start('tokyo', { region: 'asia', store, ...ofTokyo })
  const berlin = await start('berlin', {})
  const tokyo = await startTokyo()
  tokyo.join(berlin.status().address)
  return { paris, berlin, tokyo, all: [paris, berlin, tokyo], store, start, startTokyo }
}

/** Waits until the nodes agree on the placement and have nothing left to move. */
export function settled(nodes: readonly JoineryNode[]): Promise<void> {
  return until(() => {
    const all = nodes.map((node) => placementOf(node).status())
    return all.every((one) => one && one.version === all[0]?.version && one.handOver.remaining + one.receiving === 0)
  }, 'the placement has settled')
}

export function read(node: JoineryNode, document: string): Promise<unknown> {
  return node.read(document, (doc) => documentValue(doc, 'doc'))
}

/** A memory store with some methods replaced or removed. */
export function storeWith(replace: (store: Store) => Partial<Record<keyof Store, unknown>>): Store {
  const store = closing(memoryStore())
  const replaced = replace(store)
  return new Proxy(store, {
    get(_, name) {
      const member = Reflect.get(name in replaced ? replaced : store, name)
      return typeof member === 'function' ? member.bind(store) : member
    },
  })
}
