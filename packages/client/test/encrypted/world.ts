/** A server that can be restored from a backup, and browsers whose tabs have one encrypted document open. */
import { randomBytes } from 'node:crypto'
import { migrate } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { onTestFinished } from 'vitest'
import { documentEncryption, type EncryptionOptions, openEncryption } from '../../src/encrypted.ts'
import type { Client } from '../../src/index.ts'
import { newOrigin, type TabOptions } from '../live/origin.ts'
import { startProxy } from '../support/proxy.ts'
import { ID, type Note, schema, startPeople, until } from './support.ts'

const portOf = ({ url }: { url: string }): number => Number(new URL(url).port)

async function copyOf(from: Store): Promise<Store> {
  const to = memoryStore()
  await migrate({ from, to, nowMs: Date.now() })
  for (const { name, value } of await from.values('identity/')) await to.setValue(name, value)
  return to
}

interface BrowserOptions extends TabOptions {
  /** Called for each tab before it opens the document. */
  readonly onTab?: (client: Client) => void
}

async function startBrowser(
  port: number,
  user: string,
  limits: EncryptionOptions['limits'],
  { onTab, ...more }: BrowserOptions = {},
) {
  const line = await startProxy(port)
  const [origin, deviceKey] = [newOrigin(line.url), randomBytes(32)]
  onTestFinished(() => origin.close().then(line.close))
  async function openTab(own?: TabOptions, onOpen?: (doc: Note) => void) {
    const client = origin.openTab({ auth: user, nodeId: user, ...more, ...own })
    onTab?.(client)
    const options = { deviceKey, acceptFrom: () => true, limits: { identityRetryMs: 50, ...limits } }
    const keys = openEncryption(client, { documents: 'private/', ...options })
    await keys.loaded
    const doc = client.open(ID, schema)
    onOpen?.(doc)
    await doc.ready
    return { client, keys, doc, sharing: documentEncryption(doc) }
  }
  const tabs = [await openTab()]
  return {
    user,
    line,
    tabs,
    get tab() {
      return tabs.at(-1)!
    },
    /** Opens a second tab, or closes the first of two. */
    async toggleTab(options?: TabOptions) {
      if (tabs.length > 1) await tabs.shift()?.client.close()
      else tabs.push(await openTab(options))
    },
    async close() {
      for (const { client } of tabs.splice(0).reverse()) await client.close()
    },
    /** @param onOpen is called before the document is ready. */
    async restart(onOpen?: (doc: Note) => void) {
      await this.close()
      tabs.push(await openTab(undefined, onOpen))
    },
    async setOnline(isOnline: boolean) {
      line[isOnline ? 'restore' : 'cut']()
      await until(() => tabs.every(({ client }) => client.status.online === isOnline))
    },
  }
}

export type Browser = Awaited<ReturnType<typeof startBrowser>>
export type World = Awaited<ReturnType<typeof startWorld>>

export async function startWorld(limits: EncryptionOptions['limits'], first: Store = memoryStore()) {
  let [store, backup] = [first, memoryStore()]
  const start = () => startPeople({ store, sessionLimits: { retryAfterMs: 10 } })
  let server = await start()
  const browsers: Browser[] = []
  return {
    browsers,
    /** Starts a browser. The person's first one, which must be online, approves it. */
    async add(user: string, options?: BrowserOptions): Promise<Browser> {
      const browser = await startBrowser(portOf(server), user, limits, options)
      const { keys } = browser.tab
      await browsers.find((each) => each.user === user)?.tab.keys.approveDevice(await keys.requestApproval())
      await until(() => keys.status.state === 'ready')
      browsers.push(browser)
      return browser
    },
    async backUp() {
      backup = await copyOf(store)
    },
    /** Leaves all browsers offline. */
    async restore() {
      await Promise.all(browsers.map((browser) => browser.setOnline(false)))
      await server.sync.close()
      store = await copyOf(backup)
      server = await start()
      for (const { line } of browsers) line.redirect(portOf(server))
    },
    /** Sets a role on the server, as an operator does after a restore. */
    async grant(user: string, role: string | undefined) {
      const path = `docs/${encodeURIComponent(ID)}/access/user:${user}`
      await server.call('backend', role ? 'PUT' : 'DELETE', path, role ? { role } : undefined)
    },
  }
}
