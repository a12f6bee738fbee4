/** Somebody else signs in while several tabs share a storage. */
import { defineSchema, orSet } from '@joinery/core'
import { afterEach, expect, it } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { identityOf, startPeople } from '../../../server/test/live/people.ts'
import { startTeam } from '../../../server/test/live/team.ts'
import { userName } from '../../src/local/records.ts'
import { startProxy } from '../support/proxy.ts'
import { newOrigin, type Origin } from './origin.ts'
import { until } from './support.ts'

const schema = defineSchema({ tags: orSet<string>() })
let origin: Origin
afterEach(() => origin.close())

function laterToken() {
  let signIn = (_: string): void => {}
  const token = new Promise<string>((resolve) => {
    signIn = resolve
  })
  return { token, signIn }
}

it('sends no edit of any tab in the name of the other person, and keeps them all', async () => {
  const signedOut = new Set<string>()
  const at = await startTeam({ authenticate: (_, { key = '' }) => !signedOut.has(key) && identityOf(key) })
  const there = async () => [...((await at.call('backend', 'GET', 'docs/doc')).json.value?.tags ?? [])].sort()
  const line = await startProxy(Number(new URL(at.url).port))
  origin = newOrigin(line.url)
  let who = 'anna'
  const signIn = (next: string) => {
    signedOut.add(who)
    signedOut.delete(next)
    who = next
  }
  const tabs = [0, 1].map(() => origin.openTab({ auth: async () => who }))
  const docs = tabs.map((tab) => tab.open('doc', schema))
  const shown = () => docs.map((doc) => [...doc.root.tags.values()].sort().join()).join(' | ')
  try {
    await Promise.all(docs.map(({ ready }) => ready))
    docs[0]?.change((root) => root.tags.add('first'))
    await docs[0]?.saved()
    await until(() => shown() === 'first | first', 'both tabs have it')
    line.cut()
    await until(() => tabs.every(({ status }) => !status.online), 'offline')
    for (const [i, doc] of docs.entries()) {
      doc.change((root) => root.tags.add(`anna ${i}`))
      await doc.durable()
    }
    signIn('ben')
    line.restore()
    for (const tab of tabs) tab.connectNow()
    await until(() => shown() === 'first | first', 'both tabs have what is at the server')
    for (const [i, doc] of docs.entries()) {
      doc.change((root) => root.tags.add(`ben ${i}`))
      await doc.saved()
    }
    expect(await there()).toEqual(['ben 0', 'ben 1', 'first'])
    expect(docs.map(({ refused }) => refused.list.length)).toEqual([0, 0])

    line.cut()
    await until(() => tabs.every(({ status }) => !status.online), 'offline again')
    signIn('anna')
    line.restore()
    for (const tab of tabs) tab.connectNow()
    const all = 'anna 0,anna 1,ben 0,ben 1,first'
    await until(() => shown() === `${all} | ${all}`, 'Anna has everything')
    await expect.poll(there).toEqual(all.split(','))
  } finally {
    await line.close()
  }
})

it.each(['one after the other', 'at once'])('keeps tabs with different `user` apart, opened %s', async (order) => {
  const at = await startPeople()
  origin = newOrigin(at.url)
  const visit = async (user: string) => {
    const doc = origin.openTab({ user, auth: user }).open(user, schema)
    await doc.ready
    doc.change((root) => root.tags.add(`secret of ${user}`))
    await doc.saved()
    await at.call(user, 'PUT', `docs/${user}/access/user:${user}`, { role: 'owner' })
  }
  if (order === 'at once') await Promise.all(['ann', 'ben'].map(visit))
  else for (const user of ['ann', 'ben']) await visit(user)
  for (const [user, other] of [
    ['ann', 'ben'],
    ['ben', 'ann'],
  ] as const) {
    const doc = origin.openTab({ user, auth: user }).open(other, schema)
    await doc.ready
    expect([...doc.root.tags.values()]).toEqual([])
    await expect(doc.loaded).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
    expect((await at.call(user, 'GET', `docs/${user}/history`)).json.entries).toMatchObject([{ who: `user:${user}` }])
  }
})

it("gives a tab that was opened before anybody signed in no right to the first person's copies", async () => {
  const at = await startTeam()
  origin = newOrigin(at.url)
  const { token, signIn } = laterToken()
  // Reading who was the first takes longer than subscribing and sending.
  const store = origin.store()
  const value = store.value.bind(store)
  store.value = async (name) => {
    if (name === userName('acme')) await pace(100)
    return value(name)
  }
  const doc = origin.openTab({ auth: () => token, openStore: async () => store }).open('doc', schema)
  await doc.ready
  const anns = origin.openTab({ user: 'ann', auth: 'ann' }).open('doc', schema)
  await anns.ready
  anns.change((root) => root.tags.add('of Ann'))
  await anns.durable()
  signIn('ben')
  await until(() => doc.status.connection === 'live')
  await anns.saved()
  doc.change((root) => root.tags.add('of Ben'))
  await doc.saved()
  const { entries } = (await at.call('backend', 'GET', 'docs/doc/history')).json
  expect(entries).toMatchObject([{ who: 'user:ben' }, { who: 'user:ann' }])
})

it('opens the storage after a tab was closed while it recorded who signed in', async () => {
  const at = await startTeam()
  origin = newOrigin(at.url)
  const store = origin.store()
  const setValue = store.setValue.bind(store)
  let isStalled = false
  store.setValue = (name, text) => {
    const recordsBen = name === userName('acme') && text?.includes('user:ben') === true
    isStalled ||= recordsBen
    return recordsBen ? new Promise(() => {}) : setValue(name, text)
  }
  await origin.openTab({ user: 'ann', auth: 'ann' }).unsent()
  let auth = (): Promise<string> => Promise.reject(new Error('the sign-in service cannot be reached'))
  const tab = origin.openTab({ auth: () => auth(), openStore: async () => store })
  await tab.open('doc', schema).ready
  auth = async () => 'ben'
  tab.connectNow()
  await until(() => isStalled)
  await tab.close()
  expect(await origin.openTab({ user: 'cy', auth: 'cy' }).unsent()).toEqual([])
})

it('keeps edits that are made while a tab reads a copy that another has replaced', async () => {
  const at = await startTeam()
  const elsewhere = at.client('ben').open('doc', schema)
  await elsewhere.ready
  elsewhere.change((root) => root.tags.add('there'))
  await elsewhere.saved()
  origin = newOrigin(at.url)
  const { token, signIn } = laterToken()
  const store = origin.store()
  const values = store.values.bind(store)
  let onRead = (): void => {}
  store.values = (prefix) => {
    onRead()
    return values(prefix)
  }
  const first = origin.openTab({ auth: () => token }).open('doc', schema)
  await first.ready
  first.change((root) => root.tags.add('first'))
  const second = origin.openTab({ auth: () => laterToken().token, openStore: async () => store }).open('doc', schema)
  await until(() => second.root.tags.has('first'))
  onRead = () => {
    onRead = () => {}
    second.change((root) => root.tags.add('meanwhile'))
  }
  signIn('ann')
  for (const doc of [first, second, elsewhere]) {
    await expect.poll(() => doc.toJSON().tags?.toSorted()).toEqual(['first', 'meanwhile', 'there'])
  }
})
