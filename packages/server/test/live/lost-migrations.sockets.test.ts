/** A restore loses a migration, or edits that a later migration should have converted. */
import { Doc, defineMigration, defineSchema, lww, SchemaDoc, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { describe, expect, it } from 'vitest'
import { recover } from '../../src/documents/recovery.ts'
import { type Site, startSite } from '../permissions/set-back-site.ts'

const before = defineSchema({ notes: lww<string>() })
const schema = defineSchema({ notes: text() })
const toText = defineMigration({ name: 'text', from: before, to: schema }, ({ notes }, old) => {
  notes.insert(0, old.notes.value ?? '')
})

async function setNotes(site: Site, value: string, who = 'ann'): Promise<void> {
  const { client, close } = site.connect(who)
  const doc = client.open('plan', before)
  await doc.loaded
  doc.change(({ notes }) => notes.set(value))
  await doc.saved()
  await close()
}

async function open(site: Site, who: string) {
  const { client, close } = site.connect(who)
  const doc = client.open('plan', schema)
  await doc.ready
  const sign = async (): Promise<void> => {
    await doc.loaded
    doc.change(({ notes }) => notes.insert(notes.length, ` ${who}`))
    await doc.saved()
  }
  return { doc, close, sign, shown: () => doc.toJSON().notes, aside: () => doc.refused.list.map(({ value }) => value) }
}

async function startTeam(role: string): Promise<Site> {
  const site = await startSite()
  await setNotes(site, 'hello')
  for (const [user, given] of Object.entries({ ann: 'owner', ben: role, cid: 'writer' })) await site.grant(user, given)
  await site.backUp()
  return site
}

/** Ben has a migration that the backup lacks. */
async function migratedAfterBackup(role: string, edited?: string): Promise<Site> {
  const site = await startTeam(role)
  if (edited !== undefined) await setNotes(site, edited)
  const ben = await open(site, 'ben')
  await ben.sign()
  await ben.close()
  return site
}

const stored = async (site: Site) => (await site.call('backend', 'GET', 'docs/plan')).json.value.notes

describe.each(['new id', 'same id'] as const)('after a restore with the %s', (how) => {
  it.each(['owner', 'writer'])('the copy of a device with another migration is set aside (%s)', async (role) => {
    const site = await migratedAfterBackup(role, 'goodbye')
    await site.restore(how)
    await (await open(site, 'cid')).sign()
    const ben = await open(site, 'ben')
    await expect.poll(ben.shown).toBe('hello cid')
    expect(ben.aside()).toEqual([{ notes: 'goodbye ben' }])
    expect(site.logged()).toContain('a device has a migration')
    await ben.doc.refused.discard()
    await ben.sign()
    expect(await stored(site)).toBe('hello cid ben')
  })

  it('another migration that nobody has built on gives way to the lost one', async () => {
    const site = await migratedAfterBackup('owner', 'goodbye')
    await site.restore(how)
    const cid = await open(site, 'cid')
    await cid.doc.loaded
    expect(cid.shown()).toBe('hello')
    const ben = await open(site, 'ben')
    await expect.poll(() => stored(site)).toBe('goodbye ben')
    await expect.poll(cid.shown).toBe('goodbye ben')
    expect(ben.aside()).toEqual([])
    expect(cid.aside()).toEqual([{ notes: 'hello' }])
  })

  it('the same migration of the same state merges', async () => {
    const site = await migratedAfterBackup('owner')
    await site.restore(how)
    await (await open(site, 'cid')).sign()
    const ben = await open(site, 'ben')
    await expect.poll(() => stored(site)).toMatch(/^hello (ben cid|cid ben)$/)
    expect(ben.aside()).toEqual([])
  })

  it('a migration that is brought back converts the old edits that it has missed', async () => {
    const site = await migratedAfterBackup('owner')
    await site.restore(how)
    await setNotes(site, 'oh hello', 'cid')
    const ben = await open(site, 'ben')
    await expect.poll(ben.shown).toBe('oh hello ben')
    expect(ben.aside()).toEqual([])
    expect(await stored(site)).toBe('oh hello ben')
  })
})

/** Ben has received an old edit that the backup lacks. */
async function editedAfterBackup(role: string): Promise<Site> {
  const site = await startTeam(role)
  await setNotes(site, 'oh hello')
  const ben = site.connect('ben')
  await ben.client.open('plan', before).loaded
  await ben.close()
  await site.restore('new id')
  return site
}

it('old edits that are brought back after a migration wait for the new release, which converts them', async () => {
  const site = await editedAfterBackup('owner')
  await (await open(site, 'cid')).sign()
  const { client, close } = site.connect('ben')
  const old = client.open('plan', before)
  await expect.poll(() => old.status.needsReload).toBe(true)
  expect(old.toJSON()).toEqual({ notes: 'oh hello' })
  await close()
  const ben = await open(site, 'ben')
  await expect.poll(ben.shown).toBe('oh hello cid')
  expect(await stored(site)).toBe('oh hello cid')
})

it('a connected device that may not bring old edits back keeps them apart from a later migration', async () => {
  const site = await editedAfterBackup('writer')
  const { client, close } = site.connect('ben')
  const old = client.open('plan', before)
  await expect.poll(() => site.logged()).toContain('a device has changes')
  await (await open(site, 'cid')).sign()
  await expect.poll(() => old.status.connection).not.toBe('live')
  await expect.poll(() => old.status.lastError?.message).toContain('keep this copy')
  await old.close()
  await expect(client.forget('plan')).rejects.toThrow('keep this copy')
  await close()
  await site.grant('ben', 'owner')
  await expect.poll((await open(site, 'ben')).shown).toBe('oh hello cid')
})

it('a connected device that cannot bring its migration back is not sent another one', async () => {
  const site = await migratedAfterBackup('writer', 'goodbye')
  await site.restore('new id')
  const ben = await open(site, 'ben')
  await expect.poll(() => site.logged()).toContain('a device has changes')
  await (await open(site, 'cid')).sign()
  await expect.poll(ben.shown).toBe('hello cid')
  expect(ben.aside()).toEqual([{ notes: 'goodbye ben' }])
})

it('a snapshot with another migration is refused, and changes nothing', () => {
  const old = new SchemaDoc({ schema: before, actor: newActor('ann'), incarnation: 'one' })
  const [here, there] = ['hello', 'goodbye'].map((value) => {
    old.change(({ notes }) => notes.set(value))
    return Doc.load([old.snapshot(), toText.change(old.snapshot())], { actor: newActor('server') })
  }) as [Doc, Doc]
  const unchanged = here.snapshot()
  const rules = { type: 'doc', timeMaxMicros: Number.MAX_SAFE_INTEGER } as const
  expect(() => recover(here, there.snapshot(), rules)).toThrow('conflicting migration')
  expect(here.snapshot()).toEqual(unchanged)
})
