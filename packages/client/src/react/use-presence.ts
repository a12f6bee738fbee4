/** Presence of the other clients in a document. */
import type { JsonValue } from '@joinery/core'
import { useCallback, useEffect, useMemo, useSyncExternalStore } from 'react'
import type { Presence, PresencePeer, Sendable } from '../document/presence-types.ts'
import type { LiveDoc, OpenDoc } from '../document/types.ts'

/**
 * Returns the other clients in the document with their states, and re-renders when they change.
 *
 * @param mine merged into this client's state while the component is mounted, and compared by value. If the state
 *   would exceed `presenceBytesMax`, its largest members are left out, with a warning.
 */
export function usePresence<P = JsonValue>(doc: Pick<LiveDoc, 'presence'>, mine?: P): readonly PresencePeer<P>[] {
  const { presence } = doc
  usePart(presence, mine)
  const subscribe = useCallback((listener: () => void) => presence.subscribe(listener), [presence])
  const read = (): Presence['others'] => presence.others
  const others = useSyncExternalStore(subscribe, read, read)
  return useMemo(() => [...others.values()] as unknown as readonly PresencePeer<P>[], [others])
}

/** Publishes `part` as `usePresence` does, but does not re-render when peers change. */
export function usePartialPresence<P extends object>(doc: Pick<OpenDoc, 'presence'>, part: P & Sendable<P>): void {
  usePart(doc.presence, part)
}

function usePart(presence: Presence, part: unknown): void {
  const json = JSON.stringify(part)
  const hasPart = !!json
  const publish = useCallback(
    (state?: JsonValue): void => {
      if (hasPart) presence.setPart ? presence.setPart(publish, state) : presence.set(state)
    },
    [presence, hasPart],
  )
  // Clean up in a separate effect, or peers would see the part disappear on every update.
  useEffect(() => publish, [publish])
  // biome-ignore lint/correctness/useExhaustiveDependencies: the part is compared by value.
  useEffect(() => publish(part as JsonValue), [publish, json])
}
