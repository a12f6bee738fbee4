import { randomBytes } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import { expect, it, onTestFinished } from 'vitest'
import { partsOf } from '../../src/client/parts.ts'
import { documentEncryption, openEncryption } from '../../src/encrypted.ts'
import { connectPages } from '../../src/webrtc.ts'
import { newOrigin } from '../live/origin.ts'
import { until } from '../live/support.ts'
import { linked, type Page, schema, sees, shows, startPages, type } from './pages.ts'

/** Both pages see exactly one other before, during and after an outage. */
async function expectSteady(
  { outage, line }: Awaited<ReturnType<typeof startPages>>,
  one: Page,
  other: Page,
  connected = one,
) {
  async function move(step: number): Promise<void> {
    one.doc.presence.set(step)
    other.doc.presence.set(-step)
    await Promise.all([sees(other, step), sees(one, -step)])
  }
  await move(1)
  await move(2)
  const sizes = new Set<number>()
  for (const { doc } of [one, other]) doc.presence.subscribe(() => sizes.add(doc.presence.others.size))
  await outage()
  await until(() => one.doc.status.connection === 'offline')
  await move(3)
  line.restore()
  await until(() => [one, other].every(({ doc }) => doc.status.connection === 'live'))
  await move(4)
  const session = partsOf(connected.client).context.session.welcome?.session
  await expect.poll(() => [...other.doc.presence.others.keys()]).toEqual([session])
  expect([...sizes]).toEqual([1])
}

it('continues during an outage, and ends when the page leaves', async () => {
  const world = await startPages()
  const [ann, ben] = await world.pair()
  await expectSteady(world, ann, ben)
  await world.outage()
  ben.doc.presence.set(undefined)
  await sees(ann)
  await ann.doc.close()
  await sees(ben)
})

it('falls back to the server when the connection stalls or fails', async () => {
  const { pair, network, outage } = await startPages()
  const [ann, ben] = await pair()
  ann.doc.presence.set(1)
  await sees(ben, 1)
  network.hold()
  for (const connection of network.open) {
    connection.connectionState = 'disconnected'
    connection.onconnectionstatechange?.()
  }
  ann.doc.presence.set('stalled')
  await sees(ben, 'stalled')
  network.isBlocked = true
  network.cut()
  ann.doc.presence.set(2)
  await sees(ben, 2)
  await outage()
  await sees(ben)
})

it('reaches a second tab, which takes over from the first', async () => {
  const world = await startPages()
  const origin = newOrigin(world.line.url)
  onTestFinished(() => origin.close())
  const openTab = () => world.attach(origin.openTab({ auth: 'anna' }))
  const [first, second, ben] = [await openTab(), await openTab(), await world.open('ben')]
  await linked(1, first, ben)
  await expectSteady(world, second, ben, first)
  await first.client.close()
  await linked(1, second, ben)
  await world.outage()
  type(second, 'a')
  await shows(ben, 'a')
  await Promise.all([sees(ben, 4), sees(second, -4)])
})

it('reaches a tab that is opened during an outage', async () => {
  const world = await startPages()
  const origin = newOrigin(world.line.url)
  onTestFinished(() => origin.close())
  const [first, ben] = [await world.attach(origin.openTab({ auth: 'anna' })), await world.open('ben')]
  await linked(1, first, ben)
  await world.outage()
  ben.doc.presence.set('ben')
  await sees(first, 'ben')
  const client = origin.openTab({ auth: 'anna' })
  connectPages(client, { RTCPeerConnection: world.network.RTCPeerConnection })
  const second = { doc: client.open('doc', schema) }
  await second.doc.ready
  second.doc.presence.set('second')
  type(second, 'a')
  await shows(ben, 'a')
  type(ben, 'b')
  await Promise.all([shows(second, 'ab'), sees(second, 'ben'), sees(ben, 'second')])
})

it('works in an encrypted document', async () => {
  const world = await startPages()
  async function start(user: string) {
    const client = world.client(user, { storage: memoryStore() })
    const direct = connectPages(client, { RTCPeerConnection: world.network.RTCPeerConnection })
    await openEncryption(client, { documents: 'private/', deviceKey: randomBytes(32) }).loaded
    return async (): Promise<Page> => {
      const doc = client.open('private/note', schema)
      await doc.ready
      return { client, direct, doc }
    }
  }
  const [openAnn, openBen] = [await start('ann'), await start('ben')]
  const ann = await openAnn()
  type(ann, 'a')
  await ann.doc.saved()
  await documentEncryption(ann.doc).share('user:ben')
  const ben = await openBen()
  await documentEncryption(ben.doc).accept()
  await linked(1, ann, ben)
  await expectSteady(world, ann, ben)
  await world.outage()
  type(ben, 'b')
  await shows(ann, 'ab')
})
