interface Resource {
  close(): unknown
}

/** Collects what a server opens, so that a failed start leaves nothing running. */
export class Resources {
  readonly #open: (Resource | undefined)[] = []

  add<R extends Resource | undefined>(resource: R): R {
    this.#open.push(resource)
    return resource
  }

  /** Closes in reverse order, even after a failure, so that the store's lock is always released. Idempotent. */
  async close(): Promise<void> {
    const errors: unknown[] = []
    for (const resource of this.#open.splice(0).reverse()) {
      try {
        await resource?.close()
      } catch (error) {
        errors.push(error)
      }
    }
    if (errors.length > 0) throw errors.length === 1 ? errors[0] : new AggregateError(errors, 'cannot close the server')
  }
}
