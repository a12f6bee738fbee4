/** Nodes that support placement rules beside one named `plain`, which does not. */
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../../../scripts/vitest/until.ts'
import type { NodeTransport } from '../../src/nodes.ts'
import { SuiteNode } from '../support/suite-node.ts'

function open(name: string, create: (node: string) => NodeTransport): Promise<SuiteNode> {
  const transport = create(name)
  if (name !== 'plain') transport.setPlacement?.('supported')
  onTestFinished(() => transport.close())
  return new SuiteNode(name, transport).open()
}

export function testPlacement(name: string, network: () => (node: string) => NodeTransport): void {
  test.each(['dials', 'is dialled'])(
    `${name}: a node without placement that %s is refused only while required`,
    async (role) => {
      const create = network()
      const [a, b, plain] = [await open('a', create), await open('b', create), await open('plain', create)]
      const [from, to] = role === 'dials' ? [plain, a] : [a, plain]
      b.transport.join(a.address)
      from.transport.join(to.address)
      await until(() => a.knows('b') && a.knows('plain') && plain.knows('a') && b.knows('a'), 'all are connected')
      const support = Object.fromEntries(a.transport.peers().map(({ node, placement }) => [node, placement]))
      expect(support).toEqual({ b: true, plain: undefined })
      expect(b.transport.peers()).toMatchObject([{ placement: true }])

      a.transport.setPlacement?.('required')
      expect([a.knows('b'), a.knows('plain')]).toEqual([true, false])
      from.transport.locate(to.name, to.address)
      const refusals = ({ refused }: SuiteNode) => refused.filter((code) => code === 'TRANSPORT_PLACEMENT').length
      await until(() => {
        from.say(to.name, 'refused')
        return refusals(a) >= 2 && refusals(plain) >= 2
      }, 'a new connection is refused too')
      expect([a.texts(), plain.texts()]).toEqual([[], []])
      expect(a.events.filter((event) => event.endsWith('plain'))).toEqual(['+plain', '-plain'])

      a.transport.setPlacement?.('supported')
      await until(() => a.knows('plain') && plain.knows('a'), 'the node is back')
      a.say('plain', 'welcome')
      await until(() => plain.texts().includes('a: welcome'), 'the message has arrived')
    },
  )
}
