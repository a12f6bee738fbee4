/** Waits that are cut short when a document is closed, the server refuses it or the key, or a signal is aborted. */
import { ClientError } from '@joinery/http-client/common'
import type { Document } from '../document/documents.ts'
import type { HandlePart } from '../document/handle-part.ts'
import { refusalOfKey } from '../document/refused-key.ts'

export class DocumentWatch {
  readonly #document: Document
  readonly #signal: AbortSignal | undefined
  readonly #part: HandlePart
  readonly #unsubscribe: () => void
  #wake: (() => void) | undefined
  readonly wake = (): void => this.#wake?.()

  constructor(document: Document, signal: AbortSignal | undefined) {
    this.#document = document
    this.#signal = signal
    this.#part = { touch: this.wake, close: this.wake }
    document.parts.push(this.#part)
    this.#unsubscribe = document.subscribe(this.wake)
    signal?.addEventListener('abort', this.wake)
  }

  /** Checks `isDone` whenever the document changes or `wake` is called. Supports one wait at a time. */
  async until(isDone: () => boolean): Promise<void> {
    for (this.#check(); !isDone(); this.#check()) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
  }

  /** Returns the outcome of `task`, unless the wait is cut short. */
  async race<T>(task: Promise<T>): Promise<T> {
    let isSettled = false
    const settle = (): void => {
      isSettled = true
      this.wake()
    }
    task.then(settle, settle)
    await this.until(() => isSettled)
    return task
  }

  stop(): void {
    const { parts } = this.#document
    parts.splice(parts.indexOf(this.#part), 1)
    this.#unsubscribe()
    this.#signal?.removeEventListener('abort', this.wake)
  }

  #check(): void {
    if (this.#signal?.aborted) throw this.#signal.reason
    if (this.#document.isClosed) throw new ClientError('CLIENT_CLOSED', 'the document was closed')
    const { connection, lastError } = this.#document.status
    if (connection === 'refused') throw lastError
    const refusal = refusalOfKey(this.#document.context)
    if (refusal !== undefined) throw new ClientError('CLIENT_UNAUTHENTICATED', refusal)
  }
}
