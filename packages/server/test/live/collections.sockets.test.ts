// Integration test: starts servers for many scenarios.
/** Lists of documents with some of their fields, over real connections. */
import { type Client, collection, type DocOf } from '@joinery/client'
import { defineSchema, defineSeed, ewFlag, lww, orSet, pnCounter, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { ClientFrame } from '@joinery/sync'
import { describe, expect, test } from 'vitest'
import { newOrigin } from '../../../client/test/live/origin.ts'
import { startProxy } from '../../../client/test/support/proxy.ts'
import { type PeopleServer, startPeople } from './people.ts'
import { hello, openRaw, subscribe } from './raw-client.ts'
import { startTeam } from './team.ts'

const card = defineSchema({
  title: text(),
  status: lww<'open' | 'done'>(),
  votes: pnCounter(),
  pinned: ewFlag(),
  due: lww<string>(),
  tags: orSet<string>(),
})

const cardsOf = (client: Client) =>
  collection(client, 'card/', { schema: card, fields: ['title', 'status', 'votes', 'pinned', 'due'] })

/** `id title status votes` of each item. */
const shown = ({ items }: ReturnType<ReturnType<typeof cardsOf>['find']>): string[] =>
  items.map(({ id, fields: { title, status, votes } }) => [id, title, status, votes].join(' '))

async function write(client: Client, name: string, title: string, status: 'open' | 'done' = 'open') {
  const doc = cardsOf(client).open(name)
  await doc.loaded
  doc.change((root) => {
    root.title.delete(0, root.title.length)
    root.title.insert(0, title)
    root.status.set(status)
  })
  await doc.saved()
  await doc.close()
}

const grant = (at: PeopleServer, id: string, who: string, role: string) =>
  at.call('anna', 'PUT', `docs/${encodeURIComponent(id)}/access/${who}`, { role })

describe('a list of documents', () => {
  test('shows fields of documents that are there, and follows edits, new and deleted documents', async () => {
    const at = await startTeam({}, 'owner')
    const anna = at.client('anna')
    await write(anna, '1', 'Plan')
    await write(anna, '2', 'Build')
    const other = anna.open('other', card)
    await other.ready
    other.change((root) => root.title.insert(0, 'Not a card'))
    const list = cardsOf(at.client('ben')).find()
    await list.loaded
    expect(list.isLive).toBe(true)
    expect(shown(list)).toEqual(['card/1 Plan open 0', 'card/2 Build open 0'])
    await write(anna, '2', 'Ship', 'done')
    await write(anna, '3', 'Rest')
    await expect.poll(() => shown(list)).toEqual(['card/1 Plan open 0', 'card/2 Ship done 0', 'card/3 Rest open 0'])
    await anna.delete('card/1')
    await expect.poll(() => shown(list)).toEqual(['card/2 Ship done 0', 'card/3 Rest open 0'])
  })

  test('has the ids if no field is asked for, also once another list asks for some', async () => {
    const at = await startTeam({}, 'owner')
    const [anna, ben] = [at.client('anna'), at.client('ben')]
    await write(anna, '1', 'Plan')
    const list = collection(ben, 'card/', { schema: card, fields: [] }).find()
    await list.loaded
    expect(list.items).toEqual([{ id: 'card/1', fields: {} }])
    await write(anna, '2', 'Build')
    const full = cardsOf(ben).find()
    await full.loaded
    expect(shown(full)).toEqual(['card/1 Plan open 0', 'card/2 Build open 0'])
    await expect.poll(() => list.items.map(({ id }) => id)).toEqual(['card/1', 'card/2'])
  })

  test('has only documents that the person may read, as soon as that changes', async () => {
    const at = await startPeople()
    await at.call('backend', 'PUT', 'access/rules', { documents: 'card/*', who: 'user:anna', role: 'owner' })
    await write(at.client('anna'), '1', 'Plan')
    const list = cardsOf(at.client('ben+design')).find()
    await list.loaded
    expect(shown(list)).toEqual([])
    await grant(at, 'card/1', 'user:ben', 'reader')
    await expect.poll(() => shown(list)).toEqual(['card/1 Plan open 0'])
    await at.call('anna', 'DELETE', 'docs/card%2F1/access/user:ben')
    await expect.poll(() => shown(list)).toEqual([])
    await at.call('backend', 'PUT', 'access/rules', { documents: 'card/*', who: 'group:design', role: 'reader' })
    await expect.poll(() => shown(list)).toEqual(['card/1 Plan open 0'])
  })

  test('has the documents that match, in order, and no more than the limit', async () => {
    const at = await startTeam({}, 'owner')
    const anna = at.client('anna')
    const edit = async (name: string, change: (root: DocOf<typeof card>['root']) => void) => {
      const doc = cardsOf(anna).open(name)
      await doc.loaded
      doc.change((root) => change(root))
      await doc.saved()
      await doc.close()
    }
    for (const [name, due] of [['1', '2026-03-01'], ['2', '2026-01-01'], ['3', '2026-02-01'], ['4']] as const) {
      await edit(name, ({ status, due: day }) => {
        status.set('open')
        if (due !== undefined) day.set(due)
      })
    }
    const cards = cardsOf(at.client('ben'))
    const first = cards.find({ where: { status: 'open' }, sort: 'due', limit: 2 })
    const pinned = cards.find({ where: { pinned: true } })
    const rest = cards.find({ where: [{ pinned: false, votes: 0 }, 'open'], sort: '-due' })
    const ids = ({ items }: typeof first) => items.map(({ id }) => id.slice('card/'.length)).join('')
    await Promise.all([first.loaded, pinned.loaded, rest.loaded])
    expect([first, pinned, rest].map(ids)).toEqual(['23', '', '1324'])
    await edit('2', ({ status }) => status.set('done'))
    await expect.poll(() => ids(first)).toBe('31')
    await edit('4', ({ due, pinned: flag }) => {
      due.set('2025-12-31')
      flag.enable()
    })
    await expect.poll(() => [first, pinned, rest].map(ids)).toEqual(['43', '4', '13'])
    expect(() => cards.find({ where: '"open' })).toThrow('a quotation mark is not closed')
  })

  test('shows own edits at once, and what it showed last without a connection', async () => {
    const at = await startTeam({}, 'owner')
    const line = await startProxy(Number(new URL(at.url).port))
    const medium = memoryMedium()
    const open = () => at.client('ben', { url: line.url, storage: memoryStore({ medium }) })
    try {
      await write(at.client('anna'), '1', 'Plan')
      const first = open()
      const list = cardsOf(first).find({ where: { status: 'open' } })
      await list.loaded
      line.cut()
      const doc = cardsOf(first).open('2')
      await doc.ready
      doc.change(({ title, status }) => {
        title.insert(0, 'Mine')
        status.set('open')
      })
      await expect.poll(() => shown(list)).toEqual(['card/1 Plan open 0', 'card/2 Mine open 0'])
      await expect.poll(() => list.isLive).toBe(false)
      await first.close()
      const later = cardsOf(open()).find({ where: { status: 'open' } })
      await expect.poll(() => shown(later)).toEqual(['card/1 Plan open 0', 'card/2 Mine open 0'])
      await write(at.client('anna'), '3', 'New')
      line.restore()
      const all = ['card/1 Plan open 0', 'card/2 Mine open 0', 'card/3 New open 0']
      await expect.poll(() => shown(later)).toEqual(all)
      // What was edited before the restart is sent without being opened.
      const others = cardsOf(at.client('anna')).find()
      await expect.poll(() => shown(others)).toEqual(all)
    } finally {
      await line.close()
    }
  })

  test('keeps a document that was made offline and closed at once', async () => {
    const at = await startTeam({}, 'owner')
    const line = await startProxy(Number(new URL(at.url).port))
    const seed = defineSeed(card, ({ status }) => status.set('open'))
    try {
      const ben = at.client('ben', { url: line.url, storage: memoryStore({ medium: memoryMedium() }) })
      const list = cardsOf(ben).find({ where: { status: 'open' }, keep: true })
      await list.loaded
      line.cut()
      await expect.poll(() => ben.status.online).toBe(false)
      const made = ben.open('card/1', card, { seed })
      await made.ready
      made.change(({ title }) => title.insert(0, 'Mine'))
      await made.close()
      await expect.poll(() => shown(list)).toEqual(['card/1 Mine open 0'])
      // The list opens the document again, which reads as empty until it is loaded.
      const again = ben.open('card/1', card)
      await again.ready
      expect(shown(list)).toEqual(['card/1 Mine open 0'])
      line.restore()
      const others = cardsOf(at.client('anna')).find()
      await expect.poll(() => shown(others)).toEqual(['card/1 Mine open 0'])
    } finally {
      await line.close()
    }
  })

  test('knows offline what other lists have shown since', async () => {
    const at = await startTeam({}, 'owner')
    const line = await startProxy(Number(new URL(at.url).port))
    try {
      await write(at.client('anna'), '1', 'Plan')
      const cards = cardsOf(at.client('ben', { url: line.url }))
      const all = cards.find()
      const open = cards.find({ where: { status: 'open' } })
      await expect.poll(() => [shown(all), shown(open)].flat()).toHaveLength(2)
      await write(at.client('anna'), '1', 'Plan', 'done')
      await expect.poll(() => [shown(all), shown(open)].flat()).toEqual(['card/1 Plan done 0'])
      line.cut()
      expect(shown(cards.find({ where: { status: 'done' } }))).toEqual(['card/1 Plan done 0'])
    } finally {
      await line.close()
    }
  })

  test('shows refused edits until they are discarded', async () => {
    const at = await startPeople()
    await at.call('backend', 'PUT', 'access/rules', { documents: 'card/*', who: 'user:anna', role: 'owner' })
    await write(at.client('anna'), '1', 'Plan')
    await grant(at, 'card/1', 'user:ben', 'reader')
    const ben = at.client('ben')
    const list = cardsOf(ben).find()
    await expect.poll(() => shown(list)).toEqual(['card/1 Plan open 0'])
    const card = cardsOf(ben).open('2')
    await card.ready
    card.change(({ title, status }) => {
      title.insert(0, 'Mine')
      status.set('open')
    })
    await expect.poll(() => shown(list)).toEqual(['card/1 Plan open 0', 'card/2 Mine open 0'])
    await expect.poll(() => card.status.refused).toBe(1)
    await card.refused.discard()
    await expect.poll(() => shown(list)).toEqual(['card/1 Plan open 0'])
  })

  test('is the same in all tabs, also after one of them is closed', async () => {
    const at = await startTeam({}, 'owner')
    const anna = at.client('anna')
    await write(anna, '1', 'Plan')
    const origin = newOrigin(at.url)
    const tabs = [0, 1, 2].map(() => origin.openTab({ auth: 'ben' }))
    const lists = tabs.map((tab) => cardsOf(tab).find({ where: { status: 'open' } }))
    for (const list of lists) await expect.poll(() => shown(list)).toEqual(['card/1 Plan open 0'])
    await write(anna, '2', 'Build')
    for (const list of lists) await expect.poll(() => shown(list)).toHaveLength(2)
    await tabs[0]?.close()
    await write(anna, '1', 'Plan', 'done')
    for (const list of lists.slice(1)) await expect.poll(() => shown(list)).toEqual(['card/2 Build open 0'])
    await origin.close()
  })

  test('follows what a renewed credential says', async () => {
    const at = await startPeople()
    await at.call('backend', 'PUT', 'access/rules', { documents: 'card/*', who: 'user:anna', role: 'owner' })
    await at.call('backend', 'PUT', 'access/rules', { documents: 'card/*', who: 'group:design', role: 'reader' })
    await write(at.client('anna'), '1', 'Plan')
    const raw = await openRaw(at.wsUrl)
    const query = JSON.stringify({ fields: { title: null } })
    const asked = { ...subscribe('card/'), type: 'list', actor: '', deflates: false, shortens: true, query }
    const greeting = { ...hello('ben', 'acme'), credential: 'ben' }
    raw.send(greeting as ClientFrame, asked as ClientFrame)
    const sent = () =>
      raw.heard.flatMap((frame) => (frame.kind === 'update' ? [JSON.parse(Buffer.from(frame.payload).toString())] : []))
    await expect.poll(sent).toEqual([{ isWhole: true, rows: [], gone: [] }])
    raw.send({ kind: 'auth', credential: 'ben+design' })
    await expect.poll(() => sent().slice(1)).toEqual([{ isWhole: false, rows: [['card/1', ['Plan']]], gone: [] }])
    raw.send({ kind: 'auth', credential: 'ben' })
    await expect.poll(() => sent().slice(2)).toEqual([{ isWhole: false, rows: [], gone: ['card/1'] }])
  })

  test('leaves out what the policy hides, and is reviewed on request', async () => {
    const hidden = new Set(['card/2'])
    const at = await startTeam({
      policy: ({ action, document, principal }) =>
        principal.subject !== 'user:ben' || action !== 'read' || !hidden.has(document),
    })
    for (const name of ['1', '2']) await write(at.client('anna'), name, name)
    const list = cardsOf(at.client('ben')).find()
    await expect.poll(() => shown(list)).toEqual(['card/1 1 open 0'])
    expect((await at.call('ben', 'GET', 'lists?prefix=card/')).json.items).toHaveLength(1)
    hidden.clear()
    hidden.add('card/1')
    await at.sync.review()
    await expect.poll(() => shown(list)).toEqual(['card/2 2 open 0'])
  })

  test('with other fields leaves the first list as it is', async () => {
    const at = await startTeam({}, 'owner')
    const [anna, ben] = [at.client('anna'), at.client('ben')]
    await write(anna, '1', 'Plan')
    const first = collection(ben, 'card/', { schema: card, fields: ['title'] }).find()
    await first.loaded
    const { items } = first
    const second = cardsOf(ben).find({ where: { status: 'open' } })
    await second.loaded
    expect(shown(second)).toEqual(['card/1 Plan open 0'])
    await write(anna, '2', 'Build')
    await expect.poll(() => first.items.map(({ fields }) => fields.title)).toEqual(['Plan', 'Build'])
    expect(first.items[0]).toBe(items[0])
  })

  test('keeps its documents on the device, if asked to', async () => {
    const at = await startTeam({}, 'owner')
    const line = await startProxy(Number(new URL(at.url).port))
    const medium = memoryMedium()
    const open = (storage = memoryStore({ medium })) => at.client('ben', { url: line.url, storage })
    try {
      const names = Array.from({ length: 40 }, (_, i) => `${i + 10}`)
      for (const name of names) {
        const value = { title: { type: 'text', value: name }, status: { type: 'lww', value: 'open' } }
        await at.call('anna', 'PUT', `docs/card%2F${name}`, { type: 'doc', value })
      }
      const store = memoryStore({ medium })
      const first = open(store)
      cardsOf(first).find({ where: { status: 'open' }, keep: true })
      const stored = async () => (await (await store).documents('acme', { limit: 100 })).items.length
      await expect.poll(stored).toBe(names.length)
      await write(at.client('anna'), '10', 'changed')
      await expect.poll(() => cardsOf(first).open('10').toJSON().title).toBe('changed')
      await first.close()
      line.cut()
      const later = cardsOf(open())
      // Closing a client that is still fetching does no harm.
      line.restore()
      const hasty = open(memoryStore())
      cardsOf(hasty).find({ keep: true })
      await expect.poll(() => hasty.status.online).toBe(true)
      await hasty.close()
      line.cut()
      for (const name of names) {
        const card = later.open(name)
        await card.ready
        expect(card.toJSON().title).toBe(name === '10' ? 'changed' : name)
      }
    } finally {
      await line.close()
    }
  })

  test('is the same over HTTP', async () => {
    const at = await startTeam({}, 'owner')
    for (const [name, status] of [
      ['1', 'open'],
      ['2', 'done'],
      ['3', 'open'],
    ] as const) {
      const value = { status: { type: 'lww', value: status }, size: { type: 'lww', value: Number(name) } }
      await at.call('anna', 'PUT', `docs/card%2F${name}`, { type: 'doc', value })
    }
    const get = (query: Record<string, string>) => at.call('ben', 'GET', `lists?${new URLSearchParams(query)}`)
    const asked = { prefix: 'card/', fields: 'status,size', sort: '-size', limit: '1' }
    const one = { id: 'card/3', fields: { status: 'open', size: 3 } }
    expect((await get({ ...asked, where: '{"status":"open"}' })).json).toEqual({
      items: [one],
      cursor: expect.any(String),
    })
    expect((await get({ ...asked, where: 'open size>1' })).json).toEqual({ items: [one] })
    expect((await get({})).json.items).toHaveLength(3)
    for (const [query, detail] of [
      [{ ...asked, where: '{"title":"x"}' }, 'the list has no field "title"'],
      [{ ...asked, where: '{"status":' }, 'cannot parse `where`'],
      [{ ...asked, where: '"open' }, 'a quotation mark is not closed'],
      [{ ...asked, sort: 'due' }, 'the list has no field "due"'],
    ] as const) {
      const { status, json } = await get(query)
      expect([status, json.detail]).toEqual([400, expect.stringContaining(detail)])
    }
  })

  test('is refused where other lists have too many documents', async () => {
    const at = await startTeam({ serviceLimits: { collectionMatchesMax: 1 } })
    for (const name of ['1', '2']) await write(at.client('anna'), name, name)
    const cards = cardsOf(at.client('ben'))
    const first = cards.find()
    await first.loaded
    const second = cards.find({ sort: 'title' })
    await second.loaded
    expect([first.refusal, second.refusal]).toEqual([
      undefined,
      expect.stringContaining('more than 1 documents together'),
    ])
  })

  test('does not count the fields of an invalid query', async () => {
    const at = await startPeople({ serviceLimits: { collectionFieldsMax: 2 } })
    const list = async (query: string) => (await at.call('ben', 'GET', `lists?prefix=card/&${query}`)).json
    expect(await list('fields=a,b&sort=a&locale=!')).toHaveProperty('code')
    expect(await list('fields=c,d')).not.toHaveProperty('code')
  })

  test.each([
    ['the tenant has more than 1 documents in card/', { directoryDocumentsMax: 1 }],
    ['the list has more than 1 documents', { listedDocumentsMax: 1 }],
    ['show at most 2 different fields', { collectionFieldsMax: 2 }],
    ['at most 0 prefixes', { collectionsTenantMax: 0 }],
  ])('is refused where %s', async (reason, serviceLimits) => {
    const at = await startTeam({ serviceLimits })
    for (const id of ['1', '2']) await at.call('anna', 'PUT', `docs/card%2F${id}`, { type: 'doc', value: {} })
    const list = cardsOf(at.client('ben')).find()
    await list.loaded
    expect(list.refusal).toContain(reason)
    expect((await at.call('ben', 'GET', 'lists?prefix=card/&fields=a,b,c')).json.code).toBe('LIMIT_EXCEEDED')
  })
})
