/**
 * The position in the catalog: search, sorting, page and open entry. It is part of the address, so that it can be
 * shared and reloaded, and the back button works. The API key is never part of it.
 */
import { useCallback, useEffect, useState } from 'react'

export interface Place {
  /** Empty for both types. */
  readonly type: string
  readonly q: string
  readonly sort: string
  /** The cursor of the page; empty for the first page. */
  readonly after: string
  /** The open entry, as `snapshots/ID`. */
  readonly entry: string
}

interface Steps {
  /**
   * The cursors of the previous pages. They are not in the address: from a page opened by its address, "previous" leads
   * to the first one.
   */
  readonly earlier: readonly string[]
  /** Whether the page itself added this history entry, so that going back stays on the page. */
  readonly isStep: boolean
}

export interface Places extends Steps {
  readonly place: Place
  /** Changes the position and adds a history entry. */
  readonly go: (part: Partial<Place>, earlier?: readonly string[]) => void
  /** Changes the position without a new history entry, for example while typing. */
  readonly correct: (part: Partial<Place>) => void
}

const noPlace: Place = { type: '', q: '', sort: '', after: '', entry: '' }
const names = Object.keys(noPlace) as (keyof Place)[]
/** Browsers limit the size of the state of a history entry. */
const EARLIER_MAX = 1_000

function read(): Place & Steps {
  const search = new URLSearchParams(location.search)
  const place = Object.fromEntries(names.map((name) => [name, search.get(name) ?? ''])) as unknown as Place
  const { earlier = [], isStep = false } = (history.state ?? {}) as Partial<Steps>
  return { ...place, earlier, isStep }
}

function addressOf(place: Place): string {
  const search = new URLSearchParams(names.filter((name) => place[name] !== '').map((name) => [name, place[name]]))
  return `${location.pathname}${search.size === 0 ? '' : `?${search}`}${location.hash}`
}

export function usePlace(): Places {
  const [{ earlier, isStep, ...place }, setNow] = useState(read)
  useEffect(() => {
    const onPop = (): void => setNow(read())
    addEventListener('popstate', onPop)
    return () => removeEventListener('popstate', onPop)
  }, [])
  const go = useCallback((part: Partial<Place>, next?: readonly string[]) => {
    const now = read()
    const steps: Steps = { earlier: (next ?? now.earlier).slice(-EARLIER_MAX), isStep: true }
    history.pushState(steps, '', addressOf({ ...now, ...part }))
    setNow(read())
  }, [])
  const correct = useCallback((part: Partial<Place>) => {
    const now = read()
    const isOtherPage = names.some((name) => name !== 'entry' && part[name] !== undefined && part[name] !== now[name])
    const steps: Steps = { earlier: isOtherPage ? [] : now.earlier, isStep: now.isStep }
    history.replaceState(steps, '', addressOf({ ...now, ...part }))
    setNow(read())
  }, [])
  return { place, earlier, isStep, go, correct }
}
