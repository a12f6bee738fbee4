/** Kept versions whose log was lost or shortened, so that their numbers are used again. */
import { Doc, defineMigration, defineSchema, lww, SchemaDoc, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { readStore } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import { expect, test } from 'vitest'
import type { WriteContext } from '../../src/content/records/context.ts'
import { restoreDocument } from '../../src/content/records/restore.ts'
import { foldStore } from '../../src/index.ts'
import { caller, DAY_MS, historyServer, MINUTE_MS } from './history-server.ts'

type Server = ReturnType<typeof historyServer>
const WHOLE_LOG = { limits: { historyVersionsMin: 1_000 } }

async function copy(from: Store, to: Store, what: 'documents' | 'kept versions'): Promise<void> {
  for await (const item of readStore(from, { content: 'documents' })) {
    if (item.type !== 'document' || isCompanionTenant(item.document.head.key.tenant) === (what === 'documents'))
      continue
    await to.importDocument(item.document, { arrival: 'now' })
  }
}

/** A server with the document as it is now, and with the versions that are kept after `later`. */
async function setBack(from: Server, later: () => Promise<unknown>, options = {}): Promise<Server> {
  const store = memoryStore()
  await copy(from.store, store, 'documents')
  await later()
  await copy(from.store, store, 'kept versions')
  from.clock.nowMs += MINUTE_MS
  return historyServer({ store, clock: from.clock, ...options })
}

async function sign(at: Server, name: string): Promise<void> {
  at.clock.nowMs += 1_000
  await at.write(name.toLowerCase())
  await at.versions.name(caller, 'plan', { name })
}

/** The log has the version "Draft", and lacks "Signed", which was version 2. */
async function withLost(options: object = WHOLE_LOG): Promise<Server> {
  const from = historyServer(WHOLE_LOG)
  await sign(from, 'Draft')
  return setBack(from, () => sign(from, 'Signed'), options)
}

async function named(at: Server): Promise<unknown[]> {
  const all = (await at.list()).filter(({ name }) => name !== undefined)
  return Promise.all(all.map(async ({ name, version }) => [name, await at.read(version)]))
}

const BOTH = [
  ['Signed', 'signed'],
  ['Draft', 'draft'],
]

test('a lost version keeps its content and one number while the log passes its old one', async () => {
  const at = await withLost()
  const listed = await at.list()
  expect(listed.map(({ version }) => version)).toEqual([1_000_000_000_002, 1])
  for (const value of ['other', 'more']) {
    expect(await named(at)).toEqual(BOTH)
    await at.write(value)
    expect(await at.list()).toEqual(listed)
  }
  expect(await at.read(2)).toBe('other')
  const ops = [{ type: 'revert', version: 1_000_000_000_002 }]
  await at.service.ops(caller, 'plan', { type: 'lww', ops, since: { version: 0 }, idempotency: undefined })
  expect((await at.service.get(caller, 'plan')).value).toBe('signed')
})

test.each<[string, (at: Server) => Promise<unknown>]>([
  ['the server', (at) => at.overrun()],
  ['the command', ({ store }) => foldStore(store, { scope: {}, keepVersions: 0, nowMs: Date.now })],
])('it keeps that number when %s compacts the log', async (_, compact) => {
  const at = await withLost({})
  await at.write('other')
  await compact(at)
  expect(await named(at)).toEqual(BOTH)
  expect(await at.list()).toContainEqual(expect.objectContaining({ name: 'Signed', version: 1_000_000_000_002 }))
})

test('its old number is named, lost again, renamed and deleted without touching it', async () => {
  const first = await withLost()
  const at = await setBack(first, () => sign(first, 'Again'), WHOLE_LOG)
  await sign(at, 'Third')
  expect(await named(at)).toEqual([['Third', 'third'], ['Again', 'again'], ...BOTH])
  await at.versions.name(caller, 'plan', { name: 'Renamed', version: 2_000_000_000_002 })
  await at.versions.remove(caller, 'plan', { version: 2 })
  expect(await named(at)).toEqual([['Renamed', 'again'], ...BOTH])
  await at.versions.remove(caller, 'plan', { version: 2_000_000_000_002 })
  expect(await named(at)).toEqual(BOTH)
})

test('lost checkpoints are read until they expire, and new ones are taken', async () => {
  const from = historyServer()
  await from.write('first')
  from.clock.nowMs += 1_000
  const at = await setBack(from, () => from.overrun())
  const [lost] = await from.list()
  const [version, content] = [(lost?.version ?? 0) + 1e12, await from.read(lost?.version ?? 0)]
  for (let n = 0; n < 6; n += 1) await at.write('anew')
  const [taken, ...older] = await at.list()
  expect(await at.read(taken?.version ?? 0)).toBe('anew')
  expect(older).toContainEqual({ ...lost, version })
  expect(await at.read(version)).toBe(content)
  at.clock.nowMs += 31 * DAY_MS
  await at.sweep()
  expect(await at.list()).toEqual([])
})

test('a version with a lost migration is restored only once the document is migrated again', () => {
  const [from, to] = [defineSchema({ notes: lww<string>() }), defineSchema({ notes: text() })]
  const toText = defineMigration({ name: 'text', from, to }, ({ notes }, old) => notes.insert(0, old.notes.value ?? ''))
  const old = new SchemaDoc({ schema: from, actor: newActor('ann'), incarnation: 'one' })
  old.change(({ notes }) => notes.set('hello'))
  const backup = old.snapshot()
  old.change(({ notes }) => notes.set('goodbye'))
  const kept = Doc.load([old.snapshot(), toText.change(old.snapshot())], { actor: newActor('reader') })
  const doc = Doc.load(backup, { actor: newActor('server') })
  const restore = () => doc.change(() => restoreDocument(doc, kept, { node: 'server' } as WriteContext))
  expect(restore).toThrow('migrate the document first')
  doc.apply(toText.change(backup))
  restore()
  expect(SchemaDoc.load(doc.snapshot(), { schema: to, actor: newActor('x'), types: toText.types }).toJSON()).toEqual({
    notes: 'goodbye',
  })
})
