/** Ann and Ben work together during an outage, and Ben returns alone. */
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, it, onTestFinished, vi } from 'vitest'
import { SigningCourier } from '../../src/webrtc/courier.ts'
import { startProxy } from '../support/proxy.ts'
import { bodyOf, linked, shows, startPages, type } from './pages.ts'

async function workTogether(waitMsMax = 3_600_000) {
  const pages = await startPages()
  const { at, attach, client, grant, outage } = pages
  await grant({ ben: 'owner', ann: 'writer' })
  const annsLine = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => annsLine.close())
  const medium = memoryMedium()
  const openBen = () => attach(client('ben', { storage: memoryStore({ medium }) }), { waitMsMax })
  const [ann, ben] = [await attach(client('ann', { url: annsLine.url })), await openBen()]
  await linked(1, ann, ben)
  annsLine.cut()
  await outage()
  for (const [author, words] of [
    [ann, 'Pay 900? '],
    [ben, 'Yes. '],
    [ann, 'Hire? '],
    [ben, 'No.'],
  ] as const) {
    type(author, words)
    await shows(author === ann ? ben : ann, bodyOf(author))
  }
  ann.direct.close()
  const stored = async () => (await at.call('backend', 'GET', 'docs/doc')).json.value.body
  return { ...pages, ann, ben, annsLine, openBen, stored }
}

it('saves what both saw, also after a reload, and repeats nothing', async () => {
  const { ann, ben, line, annsLine, openBen, stored } = await workTogether()
  ben.doc.change(({ body }) => [body.delete(4, 3), body.insert(4, '250')])
  await ben.client.close()
  line.restore()
  await (await openBen()).doc.saved()
  expect(await stored()).toBe('Pay 250? Yes. Hire? No.')
  const origins: string[] = []
  ann.doc.subscribe(({ origin }) => origins.push(origin))
  annsLine.restore()
  await ann.doc.saved()
  await shows(ann, await stored())
  expect(origins).not.toContain('reset')
})

it("repeats Ben's edits at once if Ann's are refused, and saves them only once if she is let in again", async () => {
  const { ann, ben, line, annsLine, grant, stored } = await workTogether()
  await grant({ ann: 'reader' })
  line.restore()
  await ben.doc.saved()
  expect(await stored()).toBe('Yes. No.')
  await grant({ ann: 'writer' })
  annsLine.restore()
  await ann.doc.saved()
  expect((await stored()).match(/\w+/g).sort()).toEqual(['900', 'Hire', 'No', 'Pay', 'Yes'])
})

it('waits no longer than waitMsMax for an author who was signed out', async () => {
  const { at, ben, line, stored } = await workTogether(50)
  await at.call('backend', 'DELETE', 'people/user:ann/tokens')
  line.restore()
  await ben.doc.saved()
  expect(await stored()).toBe('Yes. No.')
})

it('waits no longer than waitMsMax for a server that keeps putting a delivery off', async () => {
  const deliver = vi.spyOn(SigningCourier.prototype, 'deliver').mockResolvedValue('later')
  onTestFinished(() => deliver.mockRestore())
  const { ben, line, stored } = await workTogether(50)
  line.restore()
  await ben.doc.saved()
  expect(await stored()).toBe('Yes. No.')
})
