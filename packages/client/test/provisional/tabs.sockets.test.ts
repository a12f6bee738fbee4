/** Ben's provisional change in the tabs of Anna's browser. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import { newOrigin, type TabOptions } from '../live/origin.ts'
import { until } from '../live/support.ts'
import { LocalStorage } from '../support/local-storage.ts'
import { startProxy } from '../support/proxy.ts'
import { converge, Device, join } from './room.ts'

async function browser() {
  const texts = new LocalStorage()
  vi.stubGlobal('localStorage', texts)
  const { server } = await startServer()
  const witness = await join(server.port, 'witness')
  witness.type('>')
  await witness.doc.saved()
  const ben = await join(server.port, 'ben')
  await ben.disconnect()
  ben.doc.change(({ body, cards }) => {
    body.insert(1, 'B')
    cards.create({ name: 'his' })
  })
  const line = await startProxy(server.port)
  const origin = newOrigin(line.url)
  onTestFinished(async () => {
    await origin.close()
    await line.close()
    vi.unstubAllGlobals()
  })
  async function openTab({ waitMsMax = 600_000, ...options }: TabOptions & { waitMsMax?: number } = {}) {
    const tab = new Device('anna', line, waitMsMax)
    tab.connect = () => origin.openTab({ writesAhead: true, ...options })
    await tab.start()
    await tab.doc.loaded
    return tab
  }
  const leader = await openTab()
  await ben.doc.durable()
  const change = ben.port.ownSince(leader.port.version())[0] ?? expect.fail()
  const withdraw = (tab = leader) => tab.port.withdraw([{ actor: change.header.actor, counter: 1 }])
  async function show(follower: Device): Promise<void> {
    await ben.showTo(leader)
    await until(() => follower.text === '>B')
    follower.type('1')
    await follower.doc.durable()
  }
  return { ben, witness, leader, change, texts, openTab, show, withdraw }
}

it.each(['returns', 'has left'])('a new leader saves edits behind a change whose author %s', async (author) => {
  const { ben, witness, leader, openTab, show } = await browser()
  const follower = await openTab(author === 'returns' ? {} : { waitMsMax: 50 })
  await show(follower)
  const saved = follower.doc.saved()
  await leader.client.close()
  if (author === 'returns') ben.line.restore()
  await saved
  await converge(follower, witness)
  expect(witness.text).toBe(author === 'returns' ? '>B1' : '>1')
})

it("keeps a follower's edits in order, including those that the leader has not received", async () => {
  const { ben, witness, leader, texts, openTab, show, withdraw } = await browser()
  const follower = await openTab()
  await show(follower)
  follower.doc.change(({ cards }) => cards.create({ name: 'draft' }))
  follower.type('2')
  await follower.doc.durable()
  const saved = follower.doc.saved()
  withdraw()
  follower.type('3')
  follower.doc.change(({ cards }) => cards.at(1)?.name.set('hers'))
  await Promise.all([saved, follower.doc.saved()])
  follower.type('4')
  await converge(leader, follower, witness)
  expect(witness.doc.toJSON()).toEqual({ body: '>1234', cards: [{ name: 'hers' }] })
  await converge(ben, leader, follower, witness)
  expect([witness.text.replace('B', ''), leader.doc.refused.list]).toEqual(['>1234', []])
  await until(() => Object.keys(texts).length === 0)
})

it.each([true, false])("parks a follower's edit inside a lost record; the leader has it: %s", async (isWritten) => {
  const { leader, openTab, show, withdraw } = await browser()
  const follower = await openTab()
  await show(follower)
  follower.doc.change(({ cards }) => cards.at(0)?.name.set('renamed'))
  if (isWritten) await follower.doc.durable()
  withdraw()
  await expect(follower.doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  await expect.poll(() => follower.doc.refused.list).toMatchObject([{ patches: [{ value: 'renamed' }] }])
  expect(leader.text).toBe('>1')
})

it.each(['leads', 'follows'])('a tab that has missed a removal drops the change when it %s next', async (role) => {
  const { witness, leader, openTab, show, withdraw } = await browser()
  if (role === 'follows') await openTab()
  let isDeaf = false
  const tab = await openTab({ misses: (body) => isDeaf && body?.is === 'state' })
  await show(tab)
  isDeaf = true
  withdraw()
  await until(() => witness.text === '>1')
  isDeaf = false
  await leader.client.close()
  await until(() => tab.text === '>1')
  tab.type('2')
  await converge(tab, witness)
  expect(witness.text).toBe('>12')
})

it('recovers a change from the write-ahead log as provisional', async () => {
  const { witness, leader, change, texts, openTab } = await browser()
  leader.port.offer(change)
  leader.type('1')
  const entries = { ...texts }
  await leader.doc.close()
  await leader.client.forget('notes', { unsent: 'drop' })
  await leader.reload()
  await leader.doc.loaded
  await leader.client.close()
  Object.assign(texts, entries)
  const next = await openTab({ waitMsMax: 50 })
  await converge(next, witness)
  expect([witness.text, next.doc.refused.list]).toEqual(['>1', []])
  await until(() => Object.keys(texts).length === 0)
})
