/** Fetches new pages for offline use soon after they appear in the tree, ahead of the next periodic refresh. */
import { keepOffline } from '@joinery/client/offline'
import { useClient } from '@joinery/client/react'
import { useEffect } from 'react'
import type { Outline } from './outline.ts'

const DELAY_MS = 2_000

export function useKeptPages(outline: Outline): void {
  const { length } = [...outline.pages]
  const client = useClient()
  useEffect(() => {
    if (!client || length === 0) return
    const offline = keepOffline(client)
    const timer = setTimeout(() => {
      offline.refresh().catch((error: unknown) => console.warn('cannot fetch pages for offline use', error))
    }, DELAY_MS)
    return () => clearTimeout(timer)
  }, [client, length])
}
