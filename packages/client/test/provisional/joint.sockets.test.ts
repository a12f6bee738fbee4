/** Ben and Cal edit each other's work after a change by Anna, who then leaves. */
import { expect, it } from 'vitest'
import { until } from '../live/support.ts'
import { converge, type Device, join, room } from './room.ts'

const TOGETHER = { body: '>pay 250 euros!', cards: [{ name: 'renamed' }], votes: 2 }

async function workTogether(first: 'ben' | 'cal', waitMsMax?: number) {
  const { anna, ben, witness, server } = await room({ ...(waitMsMax && { waitMsMax }) })
  const cal = await join(server.port, 'cal')
  await cal.disconnect()
  const [one, other] = first === 'ben' ? [ben, cal] : [cal, ben]
  anna.type('A')
  for (const device of [ben, cal]) await anna.showTo(device)
  one.type('pay 100 euros')
  one.doc.change(({ cards }) => ['kept', 'deleted'].map((name) => cards.create().name.set(name)))
  await one.showTo(other)
  other.doc.change(({ body }) => [body.delete(6, 3), body.insert(6, '2500')])
  other.doc.change(({ cards }) => [cards.at(0)?.name.set('renamed'), cards.delete(1)])
  for (const { doc } of [ben, cal]) doc.change(({ votes }) => votes.increment())
  await other.showTo(one)
  one.doc.change(({ body }) => body.delete(9, 1))
  one.type('!')
  await one.showTo(other)
  return { anna, ben, cal, witness }
}

async function giveUpAnna(device: Device): Promise<void> {
  const actors = [...device.port.version().entries()].filter(([actor]) => actor.startsWith('anna'))
  device.port.withdraw(actors.map(([actor]) => ({ actor, counter: 1 })))
  await until(() => device.withdrawn.length > 0, 'withdrawn')
}

it.each(['ben', 'cal'] as const)('keeps their work if %s began, and Cal hears that Ben has given up', async (first) => {
  const { anna, ben, cal, witness } = await workTogether(first)
  await giveUpAnna(ben)
  expect(ben.doc.toJSON()).toEqual(TOGETHER)
  cal.port.withdraw(ben.withdrawn)
  await converge(ben, cal, witness)
  expect([witness.doc.toJSON(), ben.resets, cal.resets]).toEqual([TOGETHER, 1, 1])
  await converge(anna, ben, cal, witness)
  expect(witness.text.replace('A', '')).toBe(TOGETHER.body)
})

it('keeps their work if Cal learns of it from the server, and Ben reloads', async () => {
  const { ben, cal, witness } = await workTogether('ben')
  await giveUpAnna(ben)
  await ben.reload()
  await converge(ben, cal, witness)
  expect(witness.doc.toJSON()).toEqual(TOGETHER)
})

it('saves their last edits once if these had not reached the other', async () => {
  const { ben, cal, witness } = await workTogether('ben')
  for (const { doc } of [cal, ben]) doc.change(({ votes }) => votes.increment())
  await giveUpAnna(ben)
  await converge(ben, cal, witness)
  expect(witness.doc.toJSON()).toEqual({ ...TOGETHER, votes: 4 })
})

it("saves Ben's edits alone if Cal has left too", async () => {
  const { ben, witness } = await workTogether('ben', 50)
  await converge(ben, witness)
  expect([witness.text.replace('!', ''), witness.doc.root.votes.value]).toEqual(['>pay 100 euros', 1])
})
