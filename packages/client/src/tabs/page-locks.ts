/**
 * In Safari, a page in the back/forward cache keeps its locks, which would block all other tabs. A page therefore
 * releases its locks in `leave`, and reloads when it is restored because it missed the other tabs' messages.
 */
export function whenPutAside(leave: () => void): void {
  addEventListener('pagehide', ({ persisted }) => {
    if (persisted) leave()
  })
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted) location.reload()
  })
}
