/** The tabs of one device count once against the limits on connections and subscriptions. */
import { defineSchema, lww } from '@joinery/core'
import type { Hello } from '@joinery/sync'
import { httpLinks } from '@joinery/transport/http-link'
import { expect, it } from 'vitest'
import { connectClient, startServer, until } from './harness.ts'
import { startPeople } from './people.ts'
import { hello, openRaw, type RawClient, subscribe } from './raw-client.ts'

const schema = defineSchema({ title: lww<string>() })

async function openTab(url: string, node: string, more: Partial<Hello> = {}): Promise<RawClient> {
  const tab = await openRaw(url)
  tab.send({ ...(hello(node) as Hello), ...more })
  await until(() => tab.heard.length > 0, 'an answer')
  return tab
}

const isWelcome = ({ heard }: RawClient): boolean => heard[0]?.kind === 'welcome'

/** Opens a tab of each node in turn, and returns which were admitted. */
async function admitted(url: string, ...nodes: string[]): Promise<boolean[]> {
  const outcomes: boolean[] = []
  for (const node of nodes) outcomes.push(isWelcome(await openTab(url, node)))
  return outcomes
}

async function follows(tab: RawClient, id: string): Promise<boolean> {
  const from = tab.heard.length
  const answer = () => tab.heard.slice(from).find(({ kind }) => kind === 'subscribed' || kind === 'refused')
  tab.send(subscribe(id, from))
  await until(() => answer() !== undefined)
  return answer()?.kind === 'subscribed'
}

async function close(tab: RawClient): Promise<void> {
  tab.socket.close()
  await tab.end()
}

it('counts a device as one session until its last tab closes', async () => {
  const { wsUrl } = await startServer({ limits: { sessionsTenantMax: 1 } })
  const [first, second] = [await openTab(wsUrl, 'laptop'), await openTab(wsUrl, 'laptop')]
  expect(isWelcome(second)).toBe(true)
  await close(first)
  expect(await admitted(wsUrl, 'phone')).toEqual([false])
  await close(second)
  await expect.poll(() => admitted(wsUrl, 'phone')).toEqual([true])
})

it('counts tabs that connect together once against a quota, and another user separately', async () => {
  const { wsUrl, sync } = await startPeople()
  const open = (credential: string) => openTab(wsUrl, 'laptop', { credential }).then(isWelcome)
  await sync.tenantLimits.set({ tenant: 'acme', settings: { connections: 0 } })
  expect(await Promise.all(['anna', 'anna'].map(open))).toEqual([false, false])
  await sync.tenantLimits.set({ tenant: 'acme', settings: { connections: 1 } })
  expect(await Promise.all(['anna', 'anna', 'anna'].map(open))).toEqual([true, true, true])
  expect(await open('ben')).toBe(false)
})

it('does not let a tab join one of another tenant', async () => {
  const { wsUrl } = await startServer({ limits: { sessionsTenantMax: 1 } })
  await openTab(wsUrl, 'laptop')
  await openTab(wsUrl, 'phone', { tenant: 'other' })
  expect(await admitted(wsUrl, 'laptop', 'phone')).toEqual([true, false])
})

it('counts the tabs beyond deviceTabsMax separately', async () => {
  const { wsUrl } = await startServer({ limits: { sessionsTenantMax: 2, deviceTabsMax: 2 } })
  expect(await admitted(wsUrl, 'laptop', 'laptop', 'laptop', 'laptop')).toEqual([true, true, true, false])
})

it('leaves connectionsMax to devices', async () => {
  const { wsUrl } = await startServer({ limits: { connectionsMax: 2 } })
  expect(await admitted(wsUrl, 'laptop', 'laptop', 'laptop', 'phone')).not.toContain(false)
  await expect(openRaw(wsUrl)).rejects.toThrow()
})

it('holds at most tabsFactorMax times connectionsMax sockets', async () => {
  const { wsUrl } = await startServer({ limits: { connectionsMax: 2, tabsFactorMax: 2 } })
  expect(await admitted(wsUrl, 'laptop', 'laptop', 'laptop', 'laptop')).not.toContain(false)
  await expect(openRaw(wsUrl)).rejects.toThrow()
})

it('leaves linksMax to devices', async () => {
  const { wsUrl, server } = await startServer({ limits: { linksMax: 2 } })
  const headers = { 'Content-Type': 'application/octet-stream' }
  const begin = async () => (await fetch(`${server.url}/v1/sync/frames`, { method: 'POST', headers })).status
  const open = () => connectClient(wsUrl, 'laptop', { open: httpLinks() }).follow('plan', schema).opened()
  await Promise.all([open(), open()])
  expect([await begin(), await begin()]).toEqual([201, 503])
})

it('counts a document once per device, until its last tab leaves it', async () => {
  const { wsUrl } = await startServer({ sessionLimits: { subscriptionsTenantMax: 1 } })
  const [first, second] = [await openTab(wsUrl, 'laptop'), await openTab(wsUrl, 'laptop')]
  const phone = await openTab(wsUrl, 'phone')
  expect([await follows(first, 'a'), await follows(second, 'a')]).toEqual([true, true])
  expect(await follows(second, 'b')).toBe(false)
  await close(first)
  expect(await follows(phone, 'a')).toBe(false)
  await close(second)
  await expect.poll(() => follows(phone, 'a')).toBe(true)
})

it('holds at most tabsFactorMax times subscriptionsMax subscriptions', async () => {
  const { wsUrl } = await startServer({ limits: { tabsFactorMax: 2 }, sessionLimits: { subscriptionsMax: 1 } })
  const follow = async () => follows(await openTab(wsUrl, 'laptop'), 'a')
  expect([await follow(), await follow(), await follow()]).toEqual([true, true, false])
})
