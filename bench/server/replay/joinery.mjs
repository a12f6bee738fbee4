/** The frames of Joinery's sync protocol, with short bundles as the SDK sends them. */
import { randomUUID } from 'node:crypto'
import {
  Doc,
  defineSchema,
  openChange,
  orMap,
  readBundle,
  ShortBundleReader,
  ShortBundleWriter,
  text,
} from '../../../packages/core/dist/index.js'
import { newActor } from '../../../packages/core/dist/system.js'
import { decodeServerFrame, encodeFrame, kinds, protocolVersion } from '../../../packages/sync/dist/index.js'
import { Connection } from './connection.mjs'

const schema = defineSchema({ values: orMap(), body: text() })
const VERSIONS = [protocolVersion, protocolVersion]
const WINDOW_BYTES = 2_097_152
const REFUSALS = new Set([kinds.refused, kinds.closed, kinds.goodbye])

function idOf(change) {
  const { actor, first } = openChange(change).header
  return `${actor} ${first}`
}

export class Client extends Connection {
  #doc
  #handle
  #writer = new ShortBundleWriter()
  #reader = new ShortBundleReader()
  #batch = 0
  #takenBytes = 0
  #creditedBytes = 0

  async connect({ port, name, listens }) {
    const node = randomUUID()
    const actor = newActor(node)
    this.#doc = new Doc({ schema, incarnation: name.padEnd(22, '-'), actor })
    await this.open(`ws://127.0.0.1:${port}/v1/sync`, listens)
    const hello = { versions: VERSIONS, features: 0, tenant: 'bench', node, credential: '', agent: 'bench' }
    const wanted = { id: name, type: 'doc', actor: actor.id, window: WINDOW_BYTES, from: { by: 'nothing' } }
    this.write(encodeFrame({ kind: 'hello', ...hello }))
    this.write(encodeFrame({ kind: 'subscribe', request: 1, deflates: false, shortens: true, ...wanted }))
  }

  receive(frame) {
    const kind = frame[0]
    if (kind === kinds.update) this.#take(frame)
    else if (kind === kinds.ack) this.acknowledged = decodeServerFrame(frame).batch
    else if (kind === kinds.subscribed) this.#handle = decodeServerFrame(frame).handle
    else if (kind === kinds.synced) this.isSynced = true
    else if (REFUSALS.has(kind)) throw new Error(`refused: ${decodeServerFrame(frame).code}`)
  }

  #take(frame) {
    this.keep(frame)
    this.#takenBytes += frame.length
    if (this.#takenBytes - this.#creditedBytes < WINDOW_BYTES / 2) return
    this.#creditedBytes = this.#takenBytes
    this.write(encodeFrame({ kind: 'credit', handle: this.#handle, bytes: this.#creditedBytes }))
  }

  type(share) {
    return this.#edit(({ body }) => body.insert(Math.floor(share * body.length), 'x'))
  }

  set(key, value) {
    return this.#edit(({ values }) => values.setLww(key, value))
  }

  #edit(mutate) {
    const change = this.#doc.change(mutate)
    const payload = this.#writer.write([change]).bytes
    this.#batch += 1
    return {
      id: idOf(change),
      frame: encodeFrame({ kind: 'changes', handle: this.#handle, batch: this.#batch, payload }),
    }
  }

  /** The ids of the edits in an update. Call it once for each update, in order. */
  idsIn(frame) {
    const { payload, version } = decodeServerFrame(new Uint8Array(frame))
    return Array.from(readBundle(this.#reader.read(payload, version)), idOf)
  }
}
