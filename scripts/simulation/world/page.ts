/** A tab with the real SDK. It tells the ledger what the SDK tells its user. */
import { type Client, createClient, type OpenOptions } from '@joinery/client'
import { browserStorage } from '@joinery/client/browser'
import { type DocumentEncryption, documentEncryption, type Encryption, openEncryption } from '@joinery/client/encrypted'
import { type Files, openFiles } from '@joinery/client/files'
import { connectPages } from '@joinery/client/webrtc'
import { tabsOf } from '../../../packages/client/src/browser/file-tabs.ts'
import type { FakeNetwork } from '../../../packages/client/test/webrtc/fake-rtc.ts'
import type { Features } from '../history.ts'
import type { Edit, Ledger } from '../oracle/ledger.ts'
import { peerConnections } from '../runtime/peer-connections.ts'
import { Process, scheduler } from '../runtime/scheduler.ts'
import type { WebStorage } from '../runtime/web-storage.ts'
import type { Device } from './device.ts'
import { type Lists, openLists } from './lists.ts'
import { type Board, DOCUMENT, ORIGIN, type Schema, TENANT } from './schema.ts'

export interface PageOptions {
  readonly schema: Schema
  readonly device: Device
  readonly sessionStorage: WebStorage
  readonly features: Features
  readonly network: FakeNetwork
  readonly ledger: Ledger
  readonly id: string
  readonly opening: OpenOptions
}

type Attempt<Value> =
  | { readonly state: 'done'; readonly value: Value }
  | { readonly state: 'failed'; readonly code: string }
  | { readonly state: 'running' }

/** How long a person waits for a call before they turn to something else. */
const ATTEMPT_MS = 3_000

export class Page {
  readonly device: Device
  readonly options: PageOptions
  readonly client: Client
  readonly doc: Board
  readonly edits: Edit[] = []
  readonly lists: Lists
  wasLive = false
  /** The last state of encryption that the user saw, and the last attempt that failed. */
  lastSeen = ''
  lastFailure = ''
  #attempts = 0
  #files: Files | undefined
  /** The session in which the page was last connected, or for whose user it was opened. */
  #session: Device['session'] | undefined
  readonly #process = scheduler.current
  readonly #window = new EventTarget()

  static open(options: PageOptions): Promise<Page> {
    return scheduler.call(new Process(options.device.clock), () => new Page(options))
  }

  private constructor(options: PageOptions) {
    const { schema, device, features } = options
    this.options = options
    this.device = device
    this.#process.globals = {
      ...device.globals,
      sessionStorage: options.sessionStorage.global,
      RTCPeerConnection: peerConnections(options.network, this.#process),
      addEventListener: this.#window.addEventListener.bind(this.#window),
      removeEventListener: this.#window.removeEventListener.bind(this.#window),
    }
    this.client = clientOf(options)
    if (features.has('files')) this.files()
    if (features.has('namedUsers')) this.#session = device.session
    this.lists = features.has('lists') ? openLists(this.client) : []
    this.doc = this.client.open(options.id, schema, options.opening)
    this.doc.onStatus(() => this.#noteStatus())
  }

  get isEditable(): boolean {
    const { doc, options } = this
    return doc.isReady && doc.access.mayWrite() && (doc.status.known === true || options.opening.seed !== undefined)
  }

  /** Whose copy the page shows. After a sign-in, that is uncertain until the page has connected. */
  get #user(): string | undefined {
    const { device, features } = this.options
    if (device.users.length === 1) return device.user
    return features.has('namedUsers') || this.#session === device.session ? this.#session?.user : undefined
  }

  get keys(): Encryption {
    return openEncryption(this.client)
  }

  get sharing(): DocumentEncryption {
    return documentEncryption(this.doc)
  }

  get isBusy(): boolean {
    return this.#attempts > 0
  }

  files(): Files {
    if (this.#files === undefined) {
      const tabs = tabsOf('files')!
      const storage = { ...this.device.files, tabs, close: tabs.close }
      this.#files = openFiles(this.client, { storage })
    }
    return this.#files
  }

  run<T>(use: (doc: Board) => T): Promise<Awaited<T>> {
    return scheduler.call(this.#process, () => use(this.doc))
  }

  /** Starts a call without waiting for it. Any other error than these fails the history. */
  start(use: (doc: Board) => Promise<unknown>): Promise<void> {
    return this.run((doc) => {
      use(doc).catch((error: { code?: string }) => {
        if (!/^CLIENT_(REFUSED|NOT_REFUSED|CLOSED|STORAGE|UNSENT)/.test(error.code ?? '')) throw error
      })
    })
  }

  /** Makes calls that faults may fail or delay, one after the other. Returns the outcome of the last. */
  async attempt<Value>(...calls: (() => Promise<Value>)[]): Promise<Attempt<Value>> {
    const wait = await this.beginAttempt(...calls)
    return wait()
  }

  /** Returns a function that waits for the outcome, so that other pages can begin meanwhile. */
  async beginAttempt<Value>(...calls: (() => Promise<Value>)[]): Promise<() => Promise<Attempt<Value>>> {
    let outcome: Attempt<Value> = { state: 'running' }
    const failed = (error: Error & { code?: string }): Attempt<Value> => {
      if (!/^(CLIENT|ENCRYPTION)_/.test(error.code ?? '')) throw error
      this.lastFailure = `${error.code}: ${error.message}`
      return { state: 'failed', code: `${error.code}` }
    }
    const callAll = async () => {
      let last = outcome
      for (const call of calls) last = await call().then((value) => ({ state: 'done', value }) as const, failed)
      outcome = last
      this.#attempts -= 1
    }
    this.#attempts += 1
    await this.run(() => void callAll())
    return async () => {
      for (let ms = 0; ms < ATTEMPT_MS && outcome.state === 'running'; ms += 20) await scheduler.pass(20)
      return outcome
    }
  }

  /** Records that the page has just made an edit. */
  edited(): Edit {
    const edit = this.options.ledger.begin(this.device.name, this.device.localStorage.isFull ? 'memory' : 'unflushed')
    edit.user = this.#user
    if (this.device.isFormer) edit.loseLocalCopy()
    this.edits.push(edit)
    return edit
  }

  discard(which?: 'all'): Promise<void> {
    return this.start(({ refused }) => {
      this.#noteRefused()
      return refused.discard(which)
    })
  }

  /** Ends the page. Returns true if its document was damaged, and has been removed from the device. */
  async forgetIfDamaged(): Promise<boolean> {
    const isDamaged = await this.run(async (doc) => {
      try {
        await doc.ready
        return false
      } catch (error) {
        if ((error as { code?: string }).code !== 'CLIENT_STORAGE_DAMAGED') throw error
        await doc.close()
        await this.client.forget(DOCUMENT, { unsent: 'drop' })
        return true
      }
    })
    await this.leave()
    return isDamaged
  }

  /** The user navigates away. */
  async leave(): Promise<void> {
    await this.run(() => this.#window.dispatchEvent(new Event('pagehide')))
    this.crash()
  }

  crash(): void {
    this.#process.kill()
    const lost = this.edits.findIndex(({ local }) => local === 'memory')
    // The page's later edits depend on the lost one.
    if (lost >= 0) for (const edit of this.edits.slice(lost)) edit.loseLocalCopy()
  }

  #noteStatus(): void {
    const { durable, pending, refused, connection, lastError, needsReload } = this.doc.status
    const isAhead = /the server has lost changes/.test(lastError?.message ?? '')
    // Edits that wait for a reload are excused only if they are discarded.
    if (refused > 0 && !needsReload) this.#noteRefused()
    this.wasLive ||= connection === 'live'
    if (connection === 'live' && !this.options.features.has('namedUsers')) this.#session = this.device.session
    for (const edit of this.device.isFormer ? [] : this.edits) {
      if (!this.client.status.storage.durable && edit.local === 'unflushed') edit.local = 'memory'
      if (edit.user === undefined || edit.user !== this.#user) continue
      // With a full storage, `durable` leaves out what the server has.
      const isStoring =
        this.client.status.storage.durable && !this.client.status.lastError?.code.startsWith('CLIENT_STORAGE')
      if (isStoring && durable === 0) edit.local = 'durable'
      if (connection === 'live' && pending + refused === 0 && !isAhead) edit.isSaved = true
    }
  }

  #noteRefused(): void {
    if (this.device.isFormer) return
    const shown = this.doc.refused.export().edits.map(({ change, ...rest }) => atob(change) + JSON.stringify(rest))
    for (const { code } of this.doc.refused.list) this.options.ledger.refusals.add(code)
    if (shown.length > 0) this.options.ledger.refused(this.device.name, shown.join())
  }
}

function clientOf({ device, features }: PageOptions): Client {
  const { name, line } = device
  const isCompacting = features.has('compaction')
  const options = {
    url: ORIGIN,
    tenant: TENANT,
    nodeId: name,
    auth: () => device.user,
    ...(features.has('namedUsers') && { user: device.user }),
    openSocket: line.openSocket,
    fetch: line.fetch,
    limits: { connectRetryMsMax: 2_000, storageRetryMsMax: 2_000, ...(isCompacting && { journalEntriesMax: 8 }) },
  }
  // The feature selects the storage of the light client.
  const client = createClient({ ...options, storage: browserStorage({ name }) })
  if (features.has('webrtc')) connectPages(client)
  if (features.has('encryption')) {
    const limits = isCompacting ? { looseEnvelopesMax: 3, changeBytesMax: 150, compactionDelayMsMax: 60 } : {}
    const acceptFrom = () => device.acceptsStrangers
    openEncryption(client, {
      documents: DOCUMENT,
      deviceKey: device.key,
      deviceName: name,
      acceptFrom,
      limits,
    })
  }
  return client
}
