/** A hook for sending and receiving a document's one-off events. */
import type { JsonValue } from '@joinery/core'
import { useCallback, useEffect, useRef } from 'react'
import { isInert } from '../binding/inert.ts'
import type { LiveDoc } from '../document/types.ts'
import { type DocumentEvents, documentEvents, type ReceivedEvent } from '../presence/events.ts'

/**
 * Returns a function that sends an event to the document's peers, like `documentEvents(doc).send`. Its identity is
 * stable for a given `doc`.
 *
 * @param listener receives peers' events while the component is mounted. It may be a new function on each render.
 */
export function useEvents<E = JsonValue>(
  doc: Pick<LiveDoc, 'id' | 'status' | 'onStatus'>,
  listener?: (event: ReceivedEvent<E>) => void,
): DocumentEvents<E>['send'] {
  const latest = useRef(listener)
  useEffect(() => {
    latest.current = listener
  })
  useEffect(() => {
    if (!isInert(doc)) return documentEvents<E>(doc).subscribe((event) => latest.current?.(event))
    return undefined
  }, [doc])
  return useCallback(async (data) => !isInert(doc) && documentEvents<E>(doc).send(data), [doc])
}
