// Release test: many key exchanges.
/** Encrypted documents that are opened early, closed in the middle of something, or cannot be stored. */
import { setImmediate as nextTask } from 'node:timers/promises'
import { systemHost } from '@joinery/http-client/common'
import { expect, it, vi } from 'vitest'
import { documentEncryption } from '../../src/encrypted.ts'
import { bridgeOf } from './carriers.ts'
import { expectBody, expectState, ID, schema, startDevice, startPeople, startShared, until, write } from './support.ts'

it.each(['was empty', 'was private', 'was shared with others'])(
  'accepts a document that it opened when it %s',
  async (when) => {
    const at = await startPeople()
    const [ann, ben] = await Promise.all(['ann', 'ben', 'cat'].map((user) => startDevice(at, user)))
    const anns = await ann!.open()
    if (when === 'was empty') await ben!.open()
    await write(anns, 'one')
    if (when === 'was private') await ben!.open()
    await documentEncryption(anns).share('user:cat')
    const bens = await ben!.open()
    await expect(documentEncryption(bens).accept()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
    await documentEncryption(anns).share('user:ben')
    await documentEncryption(bens).accept()
    expect(bens.toJSON().body).toBe('one')
  },
)

it.each(['close', 'user switch'])('settles every call and leaves no timer after a %s at any moment', async (event) => {
  const at = await startPeople()
  const timers = new Set<unknown>()
  const setTimer: typeof systemHost.setTimer = (ms, run) => {
    const timer = `${run}${Math.random()}`
    timers.add(timer)
    const cancel = systemHost.setTimer(ms, () => [timers.delete(timer), run()])
    return () => [timers.delete(timer), cancel()]
  }
  let user = 'ann'
  const ann = await startDevice(at, 'ann', {}, () => ({ host: { ...systemHost, setTimer }, auth: () => user }))
  await startDevice(at, 'ben')
  for (const moment of [0, 1, 2, 4, 7, 11, 16, 24]) {
    const doc = ann.client.open(`${ID}${moment}`, schema)
    const sharing = documentEncryption(doc)
    let events = 0
    bridgeOf(doc).changed.add(() => events++)
    const saving = doc.ready.then(() => write(doc, 'one'))
    const calls = Promise.allSettled([
      doc.loaded,
      saving,
      sharing.share('user:ben'),
      sharing.remove('user:ben'),
      sharing.accept(),
    ])
    while (events < moment) await nextTask()
    if (event === 'user switch') {
      user = 'cat'
      await ann.disconnect()
      await ann.connect()
      await calls
    }
    await ann.client.close()
    for (const call of await calls)
      if (call.status === 'rejected') expect(call.reason.code).toMatch(/^(CLIENT|ENCRYPTION)_/)
    // A request that is under way keeps its timeout until it is answered.
    await until(() => ![...timers].join().includes('abort'))
    expect([...timers].join()).toBe('')
    user = 'ann'
    await ann.restart()
  }
})

it('returns a recovery code although the identity cannot be stored, and stores that offline', async () => {
  const ann = await startDevice(await startPeople(), 'ann', { limits: { identityCheckMs: 3_600_000 } })
  const { keyring } = bridgeOf(await ann.open())
  const { store } = (await keyring.options.context.storage())!
  const writes = vi.spyOn(store, 'setValue').mockRejectedValue(new Error('disk failed'))
  expect(await ann.keys.createRecoveryCode()).toMatch(/^SECRET-/)
  expect(ann.keys.status.error).toMatchObject({ code: 'CLIENT_STORAGE' })
  await ann.disconnect()
  writes.mockRestore()
  await until(() => ann.keys.status.error === undefined)
  await ann.restart()
  expect(ann.keys.status.hasRecoveryCode).toBe(true)
})

it('reports a pin that cannot be stored, keeps editing, and stores it later', async () => {
  const { ann, anns, bens } = await startShared({ limits: { identityCheckMs: 200 } })
  const store = vi.spyOn(bridgeOf(bens).keyring.device!.vault, 'write').mockRejectedValue(new Error('disk full'))
  await documentEncryption(anns).share('user:ben', { role: 'owner' })
  await until(() => documentEncryption(bens).status.error?.message === 'disk full')
  await write(bens, ' two')
  store.mockReset()
  await until(() => store.mock.calls.some(([name]) => name.startsWith('log/')))
  await until(() => documentEncryption(bens).status.error === undefined)
  await expectBody(await ann.open(), 'one two')
})

it('keeps edits while the storage fails, and sends them afterwards', async () => {
  const { ben, anns, bens } = await startShared()
  const { store } = (await bridgeOf(bens).options.context.storage())!
  const commit = vi.spyOn(store, 'commit').mockRejectedValue(new Error('disk full'))
  bens.change(({ body }) => body.insert(3, ' two'))
  await until(() => ben.client.status.lastError !== undefined)
  expect(bens.status.durable).toBeGreaterThan(0)
  commit.mockRestore()
  await bens.saved()
  await expectBody(anns, 'one two')
})

it('does not open a document whose pin cannot be read', async () => {
  const { ben } = await startShared()
  await ben.restart()
  const { vault } = bridgeOf(await ben.open('private/other')).keyring.device!
  const read = vi.spyOn(vault, 'read').mockRejectedValue(new Error('disk failed'))
  const doc = ben.client.open(ID, schema)
  await expect(doc.ready).rejects.toThrow('disk failed')
  await doc.close()
  read.mockRestore()
  await expectState(await ben.open(), 'ready')
})

it('does not scan its envelopes for each offline edit', async () => {
  const { at, anns } = await startShared({ limits: { compactionDelayMsMax: 3_600_000 } })
  const cat = await startDevice(at, 'cat', { acceptFrom: () => true })
  await documentEncryption(anns).share('user:cat', { history: false })
  const doc = await cat.open()
  await cat.disconnect()
  const scans = vi.spyOn(bridgeOf(doc).inbox.envelopes, 'values')
  const edits = process.env.JOINERY_SOAK ? 20_000 : 100
  for (let i = 0; i < edits; i += 1) {
    doc.change(({ body }) => body.insert(body.length, 'x'))
    await doc.durable()
  }
  expect(scans.mock.calls.length).toBeLessThan(10)
  await cat.connect()
  await doc.saved()
  await until(() => anns.root.body.length === edits + 3)
})
