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
  const first = await openTab()
  await ben.doc.durable()
  const change = ben.port.ownSince(first.port.version())[0] ?? expect.fail()
  const withdraw = (tab = first) => tab.port.withdraw([{ actor: change.header.actor, counter: 1 }])
  /** Edits in another tab while the removal is being written. */
  function duringRemoval(edit: () => void): Promise<void> {
    withdraw()
    return new Promise((resolve) => {
      const end = first.doc.subscribe(({ origin }) => {
        if (origin !== 'reset') return
        end()
        resolve(edit())
      })
    })
  }
  async function show(second: Device): Promise<void> {
    await ben.showTo(first)
    await until(() => second.text === '>B')
    second.type('1')
    await second.doc.durable()
  }
  return { ben, witness, first, change, texts, openTab, show, withdraw, duringRemoval }
}

it.each(['returns', 'has left'])('the remaining tab saves edits behind a change whose author %s', async (author) => {
  const { ben, witness, first, openTab, show } = await browser()
  const second = await openTab(author === 'returns' ? {} : { waitMsMax: 50 })
  await show(second)
  const saved = second.doc.saved()
  await first.client.close()
  if (author === 'returns') ben.line.restore()
  await saved
  await converge(second, witness)
  expect(witness.text).toBe(author === 'returns' ? '>B1' : '>1')
})

it("keeps another tab's edits in order, including unwritten ones", async () => {
  const { ben, witness, first, texts, openTab, show, duringRemoval } = await browser()
  const second = await openTab()
  await show(second)
  second.doc.change(({ cards }) => cards.create({ name: 'draft' }))
  second.type('2')
  await second.doc.durable()
  const saved = second.doc.saved()
  await duringRemoval(() => {
    second.type('3')
    second.doc.change(({ cards }) => cards.at(1)?.name.set('hers'))
  })
  await Promise.all([saved, second.doc.saved()])
  second.type('4')
  await converge(first, second, witness)
  expect(witness.doc.toJSON()).toEqual({ body: '>1234', cards: [{ name: 'hers' }] })
  await converge(ben, first, second, witness)
  expect([witness.text, first.doc.refused.list]).toEqual(['>B1234', []])
  await until(() => Object.keys(texts).length === 0)
})

it.each([true, false])(
  "shows another tab's edit inside a lost record once that arrives; written: %s",
  async (isWritten) => {
    const { ben, witness, first, openTab, show, duringRemoval } = await browser()
    const second = await openTab()
    await show(second)
    const rename = () => second.doc.change(({ cards }) => cards.at(0)?.name.set('renamed'))
    if (isWritten) rename()
    await second.doc.durable()
    await duringRemoval(() => isWritten || rename())
    await converge(first, second, witness)
    expect([witness.text, witness.doc.root.cards.length]).toEqual(['>1', 0])
    await converge(ben, first, second, witness)
    expect([witness.doc.root.cards.toJSON(), second.doc.refused.list]).toEqual([[{ name: 'renamed' }], []])
  },
)

it.each([2, 3])('a tab that has missed a removal drops the change, among %i tabs', async (tabs) => {
  const { witness, first, openTab, show, withdraw } = await browser()
  if (tabs === 3) await openTab()
  let isDeaf = false
  const tab = await openTab({ misses: () => isDeaf })
  await show(tab)
  isDeaf = true
  withdraw()
  await until(() => witness.text === '>1')
  isDeaf = false
  await first.client.close()
  await until(() => tab.text === '>1')
  tab.type('2')
  await converge(tab, witness)
  expect(witness.text).toBe('>12')
})

it('recovers a change from the write-ahead log as provisional', async () => {
  const { witness, first, change, texts, openTab } = await browser()
  first.port.offer(change)
  first.type('1')
  const entries = { ...texts }
  await first.doc.close()
  await first.client.forget('notes', { unsent: 'drop' })
  await first.reload()
  await first.doc.loaded
  await first.client.close()
  Object.assign(texts, entries)
  const next = await openTab({ waitMsMax: 50 })
  await converge(next, witness)
  expect([witness.text, next.doc.refused.list]).toEqual(['>1', []])
  await until(() => Object.keys(texts).length === 0)
})
