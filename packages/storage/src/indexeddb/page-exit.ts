import { abort } from './transaction-end.ts'

/**
 * Aborts running transactions when the user leaves the page, because WebKit would leave them open and block all other
 * pages. Returns a function that removes the listener.
 */
export function abortOnPageExit(running: () => Iterable<IDBTransaction>): () => void {
  const leave = () => {
    for (const transaction of running()) abort(transaction)
  }
  // This event never fires in workers.
  addEventListener('pagehide', leave)
  return () => removeEventListener('pagehide', leave)
}
