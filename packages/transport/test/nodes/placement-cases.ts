/** Nodes that support placement rules beside one named `old`, which does not. */
import { expect, onTestFinished, test } from 'vitest'
import type { NodeTransport } from '../../src/nodes.ts'
import { SuiteNode, until } from '../support/suite-node.ts'

function open(name: string, create: (node: string) => NodeTransport): Promise<SuiteNode> {
  const transport = create(name)
  if (name !== 'old') transport.setPlacement?.('supported')
  onTestFinished(() => transport.close())
  return new SuiteNode(name, transport).open()
}

export function testPlacement(name: string, network: () => (node: string) => NodeTransport): void {
  test.each(['dials', 'is dialled'])(`${name}: an old node that %s is refused only while required`, async (role) => {
    const create = network()
    const [a, b, old] = [await open('a', create), await open('b', create), await open('old', create)]
    const [from, to] = role === 'dials' ? [old, a] : [a, old]
    b.transport.join(a.address)
    from.transport.join(to.address)
    await until(() => a.knows('b') && a.knows('old') && old.knows('a') && b.knows('a'), 'all are connected')
    const support = Object.fromEntries(a.transport.peers().map(({ node, placement }) => [node, placement]))
    expect(support).toEqual({ b: true, old: undefined })
    expect(b.transport.peers()).toMatchObject([{ placement: true }])

    a.transport.setPlacement?.('required')
    expect([a.knows('b'), a.knows('old')]).toEqual([true, false])
    from.transport.locate(to.name, to.address)
    const refusals = ({ refused }: SuiteNode) => refused.filter((code) => code === 'TRANSPORT_VERSION').length
    await until(() => {
      from.say(to.name, 'refused')
      return refusals(a) >= 2 && refusals(old) >= 2
    }, 'a new connection is refused too')
    expect([a.texts(), old.texts()]).toEqual([[], []])
    expect(a.events.filter((event) => event.endsWith('old'))).toEqual(['+old', '-old'])

    a.transport.setPlacement?.('supported')
    await until(() => a.knows('old') && old.knows('a'), 'the old node is back')
    a.say('old', 'welcome')
    await until(() => old.texts().includes('a: welcome'), 'the message has arrived')
  })
}
