/** Implements `doc.loaded`. The promise is stable, as React's `use` requires, but is replaced when an error clears. */
import type { ClientError } from '@joinery/http-client/common'

export class Loaded {
  #error: ClientError | undefined
  #end!: (error?: ClientError) => void
  promise: Promise<void> = this.#begin()

  #begin(): Promise<void> {
    const promise = new Promise<void>((resolve, reject) => {
      this.#end = (error) => (error ? reject(error) : resolve())
    })
    promise.catch(() => {
      // Avoid an unhandled rejection if the application never reads `loaded`.
    })
    return promise
  }

  /** Starts a new pending promise. Callers that are still waiting now wait for the new one. */
  reopen(): void {
    const end = this.#end
    this.promise = this.#begin()
    this.promise.then(() => end(), end)
  }

  /** Resolves the promise, or rejects it with `error` if the document cannot be read. */
  settle(error?: ClientError): void {
    if (this.#error && this.#error !== error) this.promise = this.#begin()
    this.#error = error
    this.#end(error)
  }
}
