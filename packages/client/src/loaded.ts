/** `doc.loaded`: one promise, so that `use` of React can read it, until a refusal that it told of is over. */
import type { ClientError } from '@joinery/http-client/common'

export class Loaded {
  #error: ClientError | undefined
  #end!: (error?: ClientError) => void
  promise: Promise<void> = this.#begin()

  #begin(): Promise<void> {
    const promise = new Promise<void>((resolve, reject) => {
      this.#end = (error) => (error === undefined ? resolve() : reject(error))
    })
    promise.catch(() => {
      // Applications that do not ask for it need not handle its failure.
    })
    return promise
  }

  /** There is more to wait for. Whoever is waiting already goes on waiting. */
  reopen(): void {
    const end = this.#end
    this.promise = this.#begin()
    this.promise.then(() => end(), end)
  }

  /** @param error why the document cannot be read, if so. */
  settle(error?: ClientError): void {
    if (this.#error !== undefined && this.#error !== error) this.promise = this.#begin()
    this.#error = error
    this.#end(error)
  }
}
