// Integration test: many key exchanges.
/** Devices keep a carrier small without losing content, and without troubling their user. */
import { systemHost } from '@joinery/http-client/common'
import { expect, it } from 'vitest'
import { loadDoc } from '../../src/encrypted/document/plaintext.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { bridgeOf, compact, kindsOf, manual, problemsOf, versionOf } from './carriers.ts'
import {
  addDevice,
  expectBody,
  type Note,
  schema,
  startDevice,
  startPeople,
  startShared,
  until,
  write,
} from './support.ts'

const packing = { limits: { ...manual, looseEnvelopesMax: 4 } }
const shrinking = { limits: { ...manual, changeBytesMax: 100 } }
const inStep = (a: Note, b: Note) => until(() => versionOf(a) === versionOf(b))

/** Makes the history much larger than the document. */
async function churn(doc: Note): Promise<void> {
  for (const value of ['x'.repeat(2_000), 'final']) doc.change(({ title }) => title.set(value))
  await doc.saved()
}

it('bounds the envelopes of a script that only opens, changes, saves and closes', async () => {
  const ann = await startDevice(await startPeople(), 'ann', packing)
  for (let run = 0; run < 10; run += 1) {
    const doc = await ann.open()
    await write(doc, `${run}`)
    expect(kindsOf(doc).length).toBeLessThanOrEqual(4)
    await ann.restart()
  }
  await expectBody(await ann.open(), '0123456789')
})

it('packs by itself, and then leaves no timer running', async () => {
  const timers = new Set<unknown>()
  const setTimer: typeof systemHost.setTimer = (ms, run) => {
    if (ms <= 60) timers.add(run)
    const cancel = systemHost.setTimer(ms, () => [timers.delete(run), run()])
    return () => [timers.delete(run), cancel()]
  }
  const limits = { looseEnvelopesMax: 2, changeBytesMax: 1 }
  const doc = await (
    await startDevice(await startPeople(), 'ann', { limits }, () => ({ host: { ...systemHost, setTimer } }))
  ).open()
  for (const key of 'abcdefgh') await write(doc, key)
  await until(() => timers.size === 0)
  expect(kindsOf(doc).length).toBeLessThanOrEqual(2)
})

it('replaces the history by a snapshot on a single device, by the time that it is saved', async () => {
  const ann = await startDevice(await startPeople(), 'ann', shrinking)
  const doc = await ann.open()
  for (let round = 0; round < 2; round += 1) {
    await churn(doc)
    await bridgeOf(doc).read()
    expect(kindsOf(doc)).toEqual(['snapshot'])
  }
  await ann.restart()
  const again = await ann.open()
  expect([again.toJSON(), problemsOf(again)]).toEqual([{ title: 'final' }, []])
})

it('keeps the history if its own snapshot does not match it', async () => {
  const doc = await (await startDevice(await startPeople(), 'ann', shrinking)).open()
  const { compactor, plaintext } = bridgeOf(doc)
  await write(doc, 'one')
  const stale = compactor.snapshot()!
  compactor.snapshot = () => ({ ...stale, version: plaintext.doc.version() })
  await churn(doc)
  await compact(doc)
  expect([kindsOf(doc).includes('snapshot'), problemsOf(doc)]).toEqual([false, ['bad-snapshot']])
})

it('keeps the history until the server has stored its own snapshot', async () => {
  const doc = await (await startDevice(await startPeople(), 'ann', { limits: manual })).open()
  const { compactor, outbox } = bridgeOf(doc)
  await write(doc, 'one')
  outbox.write(compactor.snapshot()!)
  compactor.step()
  await bridgeOf(doc).read()
  expect(kindsOf(doc)).toEqual(['changes', 'snapshot'])
  await compact(doc)
  await compact(doc)
  expect(kindsOf(doc)).toEqual(['snapshot'])
})

it('replaces a wrong snapshot, and loses nothing', async () => {
  const { at, ann, anns, bens } = await startShared({ limits: manual })
  const { options, plaintext, compactor, outbox } = bridgeOf(anns)
  const twin = loadDoc(
    { context: options.context, schema, types: undefined },
    [compactor.snapshot()!],
    plaintext.doc.actor.id,
  )
  twin.change(({ body }) => body.insert(3, ' owt'))
  await write(anns, ' two')
  outbox.write({ ...compactor.snapshot()!, bytes: twin.snapshot() })
  await inStep(anns, bens)
  await expectBody(await (await addDevice(at, 'ann', ann, { limits: manual })).open(), 'one two')
  await compact(bens)
  expect(problemsOf(bens)).toEqual(['bad-snapshot'])
  await inStep(anns, bens)
  await compact(anns)
  await ann.restart()
  const doc = await ann.open()
  expect([kindsOf(doc), doc.toJSON().body]).toEqual([['snapshot'], 'one two'])
})

it('lets a member without history compact what they can read', async () => {
  const { at, anns } = await startShared(shrinking)
  const cat = await startDevice(at, 'cat', { ...shrinking, acceptFrom: () => true })
  await documentEncryption(anns).share('user:cat', { history: false })
  const cats = await cat.open()
  await inStep(anns, cats)
  await churn(cats)
  await compact(cats)
  expect(kindsOf(cats)).toEqual(['snapshot'])
  await inStep(anns, cats)
  await compact(anns)
  expect([kindsOf(anns), anns.toJSON(), problemsOf(anns)]).toEqual([['snapshot'], { title: 'final', body: 'one' }, []])
})

it('loses nothing if two devices compact at once', async () => {
  const { ann, anns, bens } = await startShared({ limits: { ...shrinking.limits, looseEnvelopesMax: 2 } })
  for (let round = 0; round < 6; round += 1) {
    await Promise.all([write(anns, 'a'), write(bens, 'b'), round % 2 && churn(anns)])
    await inStep(anns, bens)
    await Promise.all([compact(anns), compact(bens)])
  }
  await ann.restart()
  for (const doc of [bens, await ann.open()]) expect([doc.root.body.length, problemsOf(doc)]).toEqual([15, []])
})

/** Ben's device packs, and loses its connection before the pack is sent. */
async function startInterrupted(unsent?: (doc: Note) => void) {
  const shared = await startShared(packing)
  await compact(shared.bens)
  for (const key of 'abcd') await write(shared.bens, key)
  const cut = shared.ben.disconnect()
  unsent?.(shared.bens)
  await Promise.all([bridgeOf(shared.bens).compact(), cut])
  expect(kindsOf(shared.bens)).toContain('pack')
  return shared
}

it('does not count an unsent compaction as an edit', async () => {
  const { ben, bens } = await startInterrupted()
  expect([bens.status.pending, ben.client.status.pending]).toEqual([0, 0])
  await bens.saved()
})

it('tells an unsent compaction from an edit after a restart', async () => {
  const { ben } = await startInterrupted()
  await ben.restart()
  const doc = await ben.open()
  expect([bridgeOf(doc).carrier.pending, doc.status.pending, ben.client.status.pending]).toEqual([1, 0, 0])
  await doc.saved()
  doc.change(({ title }) => title.set('late'))
  expect(doc.status.pending).toBeGreaterThan(0)
  await ben.restart()
  expect((await ben.open()).status.pending).toBeGreaterThan(0)
})

it.each(['open', 'restarted'])('withdraws a refused compaction: %s', async (how) => {
  const { ben, anns, bens } = await startInterrupted()
  await documentEncryption(anns).share('user:ben', { role: 'reader' })
  if (how === 'restarted') await ben.restart()
  const doc = how === 'open' ? bens : await ben.open()
  await ben.connect()
  await write(anns, '!')
  await inStep(anns, doc)
  await expect
    .poll(() => [doc.status.connection, doc.refused.list, problemsOf(doc), doc.toJSON().body])
    .toEqual(['live', [], [], 'oneabcd!'])
})

it('still describes an edit that is refused together with a compaction', async () => {
  const { ben, anns, bens } = await startInterrupted((doc) => doc.change(({ title }) => title.set('late')))
  await documentEncryption(anns).share('user:ben', { role: 'reader' })
  await ben.connect()
  await expect.poll(() => bens.refused.list).toMatchObject([{ patches: [{ value: 'late' }] }])
})

it('saves the edits behind a compaction that the server refuses', async () => {
  let refusals = 0
  const at = await startPeople({ policy: ({ action }) => action !== 'write' || refusals-- <= 0 || 'too large' })
  const ann = await startDevice(at, 'ann', packing)
  const doc = await ann.open()
  for (const key of 'abcd') await write(doc, key)
  refusals = 1
  await bridgeOf(doc).compact()
  await write(doc, 'e')
  expect([doc.refused.list, kindsOf(doc).includes('pack')]).toEqual([[], false])
  await expectBody(await (await addDevice(at, 'ann', ann)).open(), 'abcde')
})
