import { listen } from './listen.ts'

/**
 * Refocuses an element after it was moved in the DOM, as when a peer reorders the rows of a list. React does this
 * itself, but Vue and Svelte do not. Returns a function that stops it.
 */
export function keepFocus(element: HTMLElement): () => void {
  const { ownerDocument: page } = element
  const check = (records: readonly MutationRecord[]): void => {
    if (page.activeElement === element) return
    observer.disconnect()
    const wasMoved = records.some(({ addedNodes }) => Array.from(addedNodes).some((node) => node.contains(element)))
    if (wasMoved && page.activeElement === page.body) element.focus({ preventScroll: true })
  }
  const observer = new MutationObserver(check)
  const observe = (): void => observer.observe(page, { childList: true, subtree: true })
  if (page.activeElement === element) observe()
  const ends = [
    listen(element, 'focus', observe),
    // Chromium reports the blur before the move.
    listen(element, 'blur', () => queueMicrotask(() => check(observer.takeRecords()))),
  ]
  return () => {
    for (const end of ends) end()
    observer.disconnect()
  }
}
