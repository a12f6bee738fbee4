/** How a transaction that writes ends. */

/** Resolves when all of the transaction is stored; rejects when nothing of it is. */
export function completed(transaction: IDBTransaction): Promise<void> {
  const done = new Promise<void>((resolve, reject) => {
    transaction.oncomplete = () => resolve()
    // Without an error of its own it was ended from outside, together with its connection.
    transaction.onabort = () => reject(transaction.error ?? new DOMException('ended by the browser', 'AbortError'))
  })
  done.catch(() => {
    // A caller that learns of the failure from a request never waits for this.
  })
  return done
}

export function abort(transaction: IDBTransaction): void {
  try {
    transaction.abort()
  } catch {
    // It has ended already.
  }
}
