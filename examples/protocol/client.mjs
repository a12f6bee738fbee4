/**
 * A client for documents of type "text", implemented from docs/protocol (sync, parking, format and format-3) without
 * any code of Joinery, as a model for clients in other languages. It can edit offline, resumes after an interruption,
 * and loses no edits.
 */
import { randomBytes } from 'node:crypto'
import { WebSocket } from 'ws'
import { decode, encode, from } from './lib/frames.mjs'
import { bundleOf, Replica } from './lib/replica.mjs'

const VERSION = 11
const OWNER = 4
const WINDOW_BYTES = 1_048_576
const ALPHABET = '-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz'

/**
 * Creates an actor id: a replica id and 96 random bits. Each start needs a new one, unless all changes of the previous
 * one were kept.
 */
export function newActor(node) {
  return `${node}~${Array.from(randomBytes(16), (byte) => ALPHABET[byte % 64]).join('')}`
}

export class TextClient {
  /** Called for every frame with `('→' or '←', kind, frame, bytes)`. */
  onFrame = () => {}
  /** The error code if the server has rejected a change; cleared by `setAside`. */
  refusal
  #options
  #replica
  #actor
  /** Changes that the server has not stored yet, in order. */
  #unsent = []
  /** The number of changes in each batch that is not acknowledged yet, by batch number. */
  #batches = new Map()
  #batch = 0
  #restarts = false
  /** The replica contains everything up to this position, which the last `update` or `synced` has reported. */
  #position
  #socket
  #storeId = ''
  #document
  #chunks = []
  #takenBytes = 0
  #creditedBytes = 0
  #isSynced = false
  #isParked = false
  /** Whether the last known role is that of an owner. */
  #owns = true
  #waiting = []

  /** `url` is the address of the server, with `ws:`; `document` is the id of the document. */
  constructor({
    url,
    tenant,
    node,
    document,
    credential = '',
    actor = newActor(node),
    nowMicros = () => Date.now() * 1000,
    newIncarnation = () => randomBytes(12).toString('hex'),
  }) {
    this.#options = { url, tenant, node, document, credential, nowMicros, newIncarnation }
    this.#actor = actor
    this.#replica = new Replica(newIncarnation)
  }

  get text() {
    return this.#replica.text
  }

  get position() {
    return this.#position
  }

  connect() {
    const socket = new WebSocket(`${this.#options.url}/v1/sync`, { perMessageDeflate: false })
    this.#socket = socket
    socket.on('message', (bytes) => this.#socket === socket && this.#take(new Uint8Array(bytes)))
    socket.on('error', () => {})
    socket.on('open', () => this.#hello())
  }

  #hello() {
    const { tenant, node, credential } = this.#options
    const versions = { magic: new TextEncoder().encode('JNRY'), min: VERSION, max: VERSION }
    this.#isParked = false
    this.#send('hello', { ...versions, features: 0, tenant, node, credential, agent: 'from-the-pages/1' })
  }

  /** Drops the connection, like a broken network. */
  cut() {
    this.#socket?.terminate()
    this.#socket = undefined
    this.#document = undefined
    this.#isSynced = false
    this.#isParked = false
  }

  /** Resolves when a condition is true. It is checked after every frame and edit. */
  until(holds) {
    return new Promise((resolve) => {
      this.#waiting.push({ holds, resolve })
      this.#checkWaiting()
    })
  }

  /** Resolves when the server has stored all changes. */
  saved() {
    return this.until(() => this.#isSynced && this.#unsent.length === 0)
  }

  synced() {
    return this.until(() => this.#isSynced)
  }

  insert(index, text) {
    this.#changed(this.#replica.edit(this.#actor, { index, text }, this.#options.nowMicros()))
  }

  delete(index, count) {
    this.#changed(this.#replica.edit(this.#actor, { index, count }, this.#options.nowMicros()))
  }

  #changed(change) {
    this.#unsent.push(change)
    this.on_wake()
    this.#flush()
    this.#checkWaiting()
  }

  /**
   * Drops the rejected change and all later ones, which depend on it. Loads the document from the server again, with a
   * new actor. Returns the text before that.
   */
  setAside() {
    const { text } = this
    this.refusal = undefined
    this.#replica = new Replica(this.#options.newIncarnation)
    this.#actor = newActor(this.#options.node)
    this.#unsent = []
    this.#position = undefined
    this.cut()
    this.connect()
    return text
  }

  #send(kind, frame) {
    const bytes = encode(kind, frame)
    this.onFrame('→', kind, frame, bytes)
    this.#socket.send(bytes)
  }

  #take(bytes) {
    const frame = decode(bytes)
    this.onFrame('←', frame.kind, frame, bytes)
    this[`on_${frame.kind}`]?.(frame, bytes)
    this.#checkWaiting()
  }

  #checkWaiting() {
    for (const each of this.#waiting.splice(0)) each.holds() ? each.resolve() : this.#waiting.push(each)
  }

  on_ping({ nonce }) {
    this.#send('pong', { nonce })
  }

  /** The server has ended the session, and kept the socket. */
  on_park() {
    this.#isParked = true
    this.#document = undefined
    if (this.#unsent.length > 0) this.#hello()
  }

  on_wake() {
    if (this.#isParked) this.#hello()
  }

  on_access({ role }) {
    this.#owns = role === OWNER
  }

  on_welcome({ storeId }) {
    this.#storeId = storeId
    // A position is only valid for the store that issued it.
    if (this.#position?.storeId !== storeId) this.#position = undefined
    this.#subscribe()
  }

  #subscribe() {
    this.#send('subscribe', {
      request: 1,
      id: this.#options.document,
      type: 'text',
      actor: this.#actor,
      window: WINDOW_BYTES,
      from: this.#from(),
      resume: 0,
      deflates: 0,
      shortens: 0,
    })
  }

  #from() {
    const { incarnation, version } = this.#replica
    if (version.size === 0) return from.nothing()
    const entries = new Map([...version].map(([actor, { counter }]) => [actor, counter]))
    // Excludes the changes that were not sent yet.
    const [unsent] = this.#unsent
    if (unsent !== undefined) entries.set(this.#actor, unsent.first - 1)
    const stored = [...entries].filter(([, counter]) => counter > 0)
    return this.#position
      ? from.position(this.#position, stored)
      : from.vector({ incarnation, owns: this.#owns }, stored)
  }

  on_subscribed({ handle, incarnation, version, known, window }) {
    if (this.#position !== undefined && version < this.#position.version) {
      // The server was restored to an earlier state: the position is no longer valid, but the vector is.
      this.#position = undefined
      this.#send('unsubscribe', { handle })
      this.#subscribe()
      return
    }
    this.#document = { handle, window }
    this.#takenBytes = 0
    this.#creditedBytes = 0
    this.#batch = 0
    this.#batches.clear()
    this.#restarts = false
    const here = this.#replica.incarnation
    if (incarnation !== '' && here !== '' && incarnation !== here) this.refusal = 'incarnation_mismatch'
    this.#unsent = this.#unsent.filter(({ last }) => last > known)
    this.#flush()
  }

  #flush() {
    if (this.#document === undefined || this.refusal !== undefined) return
    const underWay = [...this.#batches.values()].reduce((sum, count) => sum + count, 0)
    const changes = this.#unsent.slice(underWay)
    if (changes.length === 0) return
    this.#batch += 1
    this.#batches.set(this.#batch, changes.length)
    const flags = this.#restarts ? 2 : 0
    this.#restarts = false
    this.#send('changes', { handle: this.#document.handle, batch: this.#batch, flags, payload: bundleOf(changes) })
  }

  on_update({ version, payload }, bytes) {
    this.#apply(payload)
    this.#reached(version)
    this.#took(bytes)
  }

  on_chunk({ version, total, offset, payload }, bytes) {
    if (offset === 0) this.#chunks = []
    this.#chunks.push(payload)
    if (offset + payload.length === total) {
      this.#apply(Buffer.concat(this.#chunks.splice(0)))
      this.#reached(version)
    }
    this.#took(bytes)
  }

  /** A snapshot replaces the replica, and may lack the unsent changes. */
  #apply(payload) {
    this.#replica.apply(payload)
    this.#replica.apply(bundleOf(this.#unsent))
  }

  on_synced({ version }) {
    this.#isSynced = true
    this.#reached(version)
  }

  /** Only `update` and `synced` report the position of the client. An `ack` reports what the server has stored. */
  #reached(version) {
    const { incarnation } = this.#replica
    if (incarnation !== '') this.#position = { storeId: this.#storeId, incarnation, version }
  }

  /** Allows the server to send more when half of the window is used. */
  #took(bytes) {
    this.#takenBytes += bytes.length
    if (this.#takenBytes - this.#creditedBytes < this.#document.window / 2) return
    this.#creditedBytes = this.#takenBytes
    this.#send('credit', { handle: this.#document.handle, bytes: this.#takenBytes })
  }

  on_ack({ batch, level }) {
    const STORED = 2
    if (level !== STORED) return
    for (const [number, count] of this.#batches) {
      if (number > batch) continue
      this.#batches.delete(number)
      this.#unsent.splice(0, count)
    }
  }

  on_refused({ batch, accepted, code, retryAfterMs }) {
    if (batch > 0) {
      // All earlier batches are stored, and the first changes of this one.
      this.on_ack({ batch: batch - 1, level: 2 })
      this.#unsent.splice(0, accepted)
      this.#batches.clear()
      this.#restarts = true
    }
    if (retryAfterMs === 0) this.refusal = code
    else setTimeout(() => (batch > 0 ? this.#flush() : this.#subscribe()), retryAfterMs)
  }

  on_closed({ code }) {
    this.#document = undefined
    this.refusal = code
  }

  on_goodbye({ code, retryAfterMs }) {
    if (retryAfterMs === 0) this.refusal = code
  }
}
