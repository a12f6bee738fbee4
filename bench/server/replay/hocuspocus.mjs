/** The frames of Hocuspocus: the document's name, a type, and for `SYNC` a step and its bytes. */
import { Doc, decodeUpdate, getState } from 'yjs'
import { Connection } from './connection.mjs'

const [SYNC, AUTH, SYNC_STATUS] = [0, 2, 8]
const [STEP_1, STEP_2, UPDATE] = [0, 1, 2]
const TOKEN = 0

const varint = (value) => (value < 128 ? [value] : [128 | (value & 127), ...varint(value >> 7)])
const withLength = (bytes) => [...varint(bytes.length), ...bytes]

export class Client extends Connection {
  #doc = new Doc()
  #prefix
  #update

  async connect({ port, name, listens }) {
    this.#prefix = withLength(Buffer.from(name))
    this.#doc.on('update', (update) => {
      this.#update = update
    })
    await this.open(`ws://127.0.0.1:${port}`, listens)
    this.write(this.#frame(AUTH, TOKEN, []))
    this.write(this.#frame(SYNC, STEP_1, [0]))
  }

  #frame(type, step, bytes) {
    return Buffer.from([...this.#prefix, type, step, ...withLength(bytes)])
  }

  receive(frame) {
    const type = frame[this.#prefix.length]
    const step = frame[this.#prefix.length + 1]
    if (type === SYNC_STATUS) this.acknowledged += 1
    else if (type === SYNC && step === UPDATE) this.keep(frame)
    else if (type === SYNC && step === STEP_2) this.isSynced = true
  }

  type(share) {
    const body = this.#doc.getText('body')
    return this.#edit(() => body.insert(Math.floor(share * body.length), 'x'))
  }

  set(key, value) {
    return this.#edit(() => this.#doc.getMap('values').set(key, value))
  }

  #edit(mutate) {
    const { clientID, store } = this.#doc
    const id = `${clientID} ${getState(store, clientID)}`
    mutate()
    return { id, frame: this.#frame(SYNC, UPDATE, this.#update) }
  }

  /** The ids of the edits in an update. */
  idsIn(frame) {
    const sized = frame.subarray(this.#prefix.length + 2)
    const { structs } = decodeUpdate(sized.subarray(sized.findIndex((byte) => byte < 128) + 1))
    return structs.flatMap(({ id, length }) => Array.from({ length }, (_, i) => `${id.client} ${id.clock + i}`))
  }
}
