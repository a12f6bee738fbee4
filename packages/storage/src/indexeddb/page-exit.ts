import { abort } from './transaction-end.ts'

/**
 * Aborts the running transactions when the user leaves the page. WebKit would leave them open, and all other pages would wait for them. The
 * returned function stops that.
 */
export function abortOnPageExit(running: () => Iterable<IDBTransaction>): () => void {
  const leave = () => {
    for (const transaction of running()) abort(transaction)
  }
  // Workers get no such event.
  addEventListener('pagehide', leave)
  return () => removeEventListener('pagehide', leave)
}
