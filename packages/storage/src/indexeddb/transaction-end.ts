/** Helpers for completing and aborting write transactions. */

/** Resolves when the transaction commits, and rejects if it aborts. */
export function completed(transaction: IDBTransaction): Promise<void> {
  const done = new Promise<void>((resolve, reject) => {
    transaction.oncomplete = () => resolve()
    // `transaction.error` is null after an external abort, for example when the connection is closed.
    transaction.onabort = () => reject(transaction.error ?? new DOMException('aborted by the browser', 'AbortError'))
  })
  done.catch(() => {
    // Avoid an unhandled rejection: a caller whose request fails never awaits this promise.
  })
  return done
}

export function abort(transaction: IDBTransaction): void {
  try {
    transaction.abort()
  } catch {
    // The transaction has already ended.
  }
}
