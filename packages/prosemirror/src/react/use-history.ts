/** The history of a document, loaded again after each change. */
import { useCallback, useEffect, useRef, useState, useSyncExternalStore } from 'react'
import type { LastingVersion, PastChanges, PastDocument } from '../history/past-document.ts'

const NONE: PastChanges = { entries: [], next: undefined }
/** Debounce delay for reloading the history while the user types. */
const PAUSE_MS = 500

interface ShownHistory extends PastChanges {
  readonly isUnreachable: boolean
  readonly versions: readonly LastingVersion[]
  readonly loadOlder: () => void
  readonly reload: () => void
}

export function useHistory(doc: PastDocument, listVersions?: () => Promise<readonly LastingVersion[]>): ShownHistory {
  const list = useRef(listVersions)
  list.current = listVersions
  const [versions, setVersions] = useState<readonly LastingVersion[]>([])
  const [page, setPage] = useState(NONE)
  const [isUnreachable, setUnreachable] = useState(false)
  const isOffline = useSyncExternalStore(
    useCallback((listener) => doc.onStatus(listener), [doc]),
    () => doc.status.connection === 'offline',
  )
  const load = useCallback(
    async (before?: number) => {
      try {
        const query = { ...(before !== undefined && { before }), ...(list.current && { together: true }) }
        const [loaded, kept] = await Promise.all([doc.history(query), list.current?.()])
        if (kept !== undefined) setVersions(kept)
        setPage((shown) => (before === undefined ? renew(shown, loaded) : append(shown, loaded)))
        setUnreachable(false)
      } catch {
        // The failure is exposed as `isUnreachable`. Loading is retried after the next change or reconnect.
        setUnreachable(true)
      }
    },
    [doc],
  )
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const loadStored = (): void => {
      // Wait for pending edits, or the server's history would not include them.
      const saved = isOffline ? Promise.resolve() : doc.saved()
      const isStored = saved.catch(() => {
        // Load the history anyway. Refused edits are reported by `doc.refused`.
      })
      void isStored.then(() => load())
    }
    loadStored()
    const end = doc.subscribe(() => {
      clearTimeout(timer)
      timer = setTimeout(loadStored, PAUSE_MS)
    })
    return () => {
      clearTimeout(timer)
      end()
    }
  }, [doc, load, isOffline])
  return { ...page, versions, isUnreachable, loadOlder: () => void load(page.next), reload: () => void load() }
}

const append = (shown: PastChanges, { entries, next }: PastChanges): PastChanges => ({
  entries: [...shown.entries, ...entries],
  next,
})

/** Replaces the newest history entries, keeping any older entries that are already loaded. */
function renew(shown: PastChanges, newest: PastChanges): PastChanges {
  const { next } = newest
  const older = shown.entries.filter(({ version }) => next !== undefined && version < next)
  return older.length === 0 ? newest : { entries: [...newest.entries, ...older], next: shown.next }
}
