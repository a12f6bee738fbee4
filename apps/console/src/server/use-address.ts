/**
 * What the page shows, as parameters of its address: it can be shared and reloaded, and the back button works. The API
 * key is never part of it.
 */
import { useCallback, useEffect, useState } from 'react'

const names = ['tenant', 'q', 'cursor', 'document', 'version', 'steps', 'type', 'server'] as const

export type Place = Readonly<Record<(typeof names)[number], string>>

export interface Address {
  readonly place: Place
  /** Changes some parameters and adds a history entry. */
  readonly go: (part: Partial<Place>) => void
  /** Changes some parameters without a new history entry, for example while typing. */
  readonly correct: (part: Partial<Place>) => void
}

function read(): Place {
  const search = new URLSearchParams(location.search)
  return Object.fromEntries(names.map((name) => [name, search.get(name) ?? ''])) as Place
}

function addressOf(place: Place): string {
  const search = new URLSearchParams(names.filter((name) => place[name] !== '').map((name) => [name, place[name]]))
  return `${location.pathname}${search.size === 0 ? '' : `?${search}`}${location.hash}`
}

export function useAddress(): Address {
  const [place, setPlace] = useState(read)
  useEffect(() => {
    const onPop = (): void => setPlace(read())
    addEventListener('popstate', onPop)
    return () => removeEventListener('popstate', onPop)
  }, [])
  const go = useCallback((part: Partial<Place>) => {
    history.pushState(null, '', addressOf({ ...read(), ...part }))
    setPlace(read())
  }, [])
  const correct = useCallback((part: Partial<Place>) => {
    history.replaceState(null, '', addressOf({ ...read(), ...part }))
    setPlace(read())
  }, [])
  return { place, go, correct }
}
