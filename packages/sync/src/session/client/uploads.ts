/** Sends large batches in parts as the socket drains, so that they neither fill memory nor block other frames. */
import type { Changes } from '../wire/frames.ts'
import { frameOverheadBytes } from '../wire/limits.ts'
import type { Link } from '../wire/link.ts'
import type { DocumentSession } from './remote-types.ts'

/** Delay before sending the next upload part when the socket's buffer is full. */
const PART_WAIT_MS = 10

/** A batch that is being sent in parts. */
interface UploadUnderWay {
  readonly batch: Omit<Changes, 'kind' | 'payload'>
  readonly payload: Uint8Array
  offset: number
}

export class Uploads {
  readonly #session: DocumentSession
  readonly #link: () => Link | undefined
  #queue: UploadUnderWay[] = []

  constructor(session: DocumentSession, link: () => Link | undefined) {
    this.#session = session
    this.#link = link
  }

  add(batch: UploadUnderWay['batch'], payload: Uint8Array): void {
    if (this.#queue.push({ batch, payload, offset: 0 }) === 1) this.#sendParts()
  }

  /** Cancels a document's uploads once the server can no longer use the remaining parts. */
  cancel(handle: number): void {
    this.#queue = this.#queue.filter(({ batch }) => batch.handle !== handle)
  }

  clear(): void {
    this.#queue = []
  }

  #sendParts(): void {
    const [first] = this.#queue
    const session = this.#session
    const link = this.#link()
    if (!first || !link) return
    if (link.waitingBytes <= session.frameBytesMax) {
      const { batch, payload, offset } = first
      const part = payload.subarray(offset, offset + session.frameBytesMax - frameOverheadBytes)
      session.send({ kind: 'upload', ...batch, total: payload.length, offset, payload: part })
      first.offset += part.length
      if (first.offset === payload.length) this.#queue.shift()
      session.soon(() => this.#sendParts())
    } else session.after(PART_WAIT_MS, () => this.#sendParts())
  }
}
