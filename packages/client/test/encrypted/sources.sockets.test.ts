/** Encrypted documents with the real source of provisional changes. */
import { expect, it } from 'vitest'
import type { Client } from '../../src/index.ts'
import { connectPages } from '../../src/webrtc.ts'
import { FakeNetwork } from '../webrtc/fake-rtc.ts'
import { manual } from './carriers.ts'
import { converge, shareWith, type } from './room.ts'
import { expectBody, until } from './support.ts'
import { type Browser, startWorld } from './world.ts'

async function start(onTab: (client: Client) => void) {
  const world = await startWorld(manual)
  const [witness, ann, ben] = [
    await world.add('witness'),
    await world.add('ann', { onTab }),
    await world.add('ben', { onTab }),
  ]
  await shareWith(witness, ann, ben)
  return { witness, ann, ben }
}

async function typeInTurn(ann: Browser, ben: Browser): Promise<void> {
  type(ann.tab.doc, 'A')
  await expectBody(ben.tab.doc, '>A')
  type(ben.tab.doc, 'B')
  await expectBody(ann.tab.doc, '>AB')
}

it('saves an edit behind that of a page that leaves during an outage', async () => {
  const { RTCPeerConnection } = new FakeNetwork()
  const direct = new Map<Client, ReturnType<typeof connectPages>>()
  const { witness, ann, ben } = await start((client) =>
    direct.set(client, connectPages(client, { RTCPeerConnection, waitMsMax: 50 })),
  )
  await until(() => [ann, ben].every(({ tab }) => direct.get(tab.client)?.status.pages.length === 1))
  await Promise.all([ann.setOnline(false), ben.setOnline(false)])
  await typeInTurn(ann, ben)
  await ann.close()
  await ben.restart()
  expect(await converge(witness, ben)).toBe('>AB')
})
