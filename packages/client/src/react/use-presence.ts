/** Presence of the other clients in a document. */
import type { JsonValue } from '@joinery/core'
import { useCallback, useEffect, useMemo, useSyncExternalStore } from 'react'
import type { DocPresence, Presence, PresencePeer, Sendable } from '../document/presence-types.ts'
import type { LiveDoc, OpenDoc } from '../document/types.ts'

/**
 * Returns the other clients in the document with their states, and re-renders when they change.
 *
 * @param mine this client's state while the component is mounted, compared by value. A client has one state per
 *   document, so only one component may pass it. Throws `CLIENT_ARGUMENT` if it exceeds `presenceBytesMax`.
 */
export function usePresence<P = JsonValue>(doc: Pick<LiveDoc, 'presence'>, mine?: P): readonly PresencePeer<P>[] {
  const { presence } = doc
  const state = mine === undefined ? undefined : JSON.stringify(mine)
  const isTold = state !== undefined
  // biome-ignore lint/correctness/useExhaustiveDependencies: the state is compared by value.
  useEffect(() => {
    if (isTold) presence.set(mine as JsonValue)
  }, [presence, state])
  useEffect(() => (isTold ? () => presence.set(undefined) : undefined), [presence, isTold])
  const subscribe = useCallback((listener: () => void) => presence.subscribe(listener), [presence])
  const read = (): Presence['others'] => presence.others
  const others = useSyncExternalStore(subscribe, read, read)
  return useMemo(() => [...others.values()] as unknown as readonly PresencePeer<P>[], [others])
}

/**
 * Merges `part` into this client's presence while the component is mounted, so that several components can each
 * contribute. `part` is compared by value. Does not re-render when peers change. Throws like `presence.update`.
 */
export function usePartialPresence<P extends object>(doc: Pick<OpenDoc, 'presence'>, part: P & Sendable<P>): void {
  const { presence } = doc
  const json = JSON.stringify(part)
  const names = JSON.stringify(Object.keys(part))
  // Clean up only when the keys change, or peers would see the properties disappear on every update.
  useEffect(() => () => withdraw(presence, JSON.parse(names) as string[]), [presence, names])
  // biome-ignore lint/correctness/useExhaustiveDependencies: the part is compared by value.
  useEffect(() => presence.update<P>(part), [presence, json, names])
}

/** Removes properties from this client's presence. If none remain, peers no longer see the client. */
function withdraw(presence: DocPresence, names: readonly string[]): void {
  const rest = Object.entries(presence.state ?? {}).filter(([name]) => !names.includes(name))
  presence.set(rest.length === 0 ? undefined : Object.fromEntries(rest))
}
