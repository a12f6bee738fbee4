/** Waits for the recovery of changes that a client holds and this server has lost. Any client may resend them. */
import type { ActorId } from '@joinery/core'
import type { From } from '@joinery/sync'
import { labelOf } from '../documents/document-name.ts'
import type { LiveDocument } from '../documents/live-document.ts'
import type { DocumentRegistry } from '../documents/registry.ts'

interface LostChanges {
  readonly document: Pick<LiveDocument, 'key' | 'feed'>
  /** The client's version vector. */
  readonly from: Extract<From, { by: 'vector' }>
  readonly registry: Pick<DocumentRegistry, 'locked' | 'load'>
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

/** Calls `onBack` once, asynchronously, when the lost changes are stored. Returns a cancel function. */
export function whenBack({ document, from, registry, onWarning }: LostChanges, onBack: () => void): () => void {
  const { key, feed } = document
  let checkedVersion = -1
  let isWaiting = true
  const check = async (): Promise<void> => {
    if (!isWaiting || checkedVersion === feed.version) return
    checkedVersion = feed.version
    const { doc } = (await registry.load(key)) ?? {}
    if (!isWaiting || doc?.incarnation !== from.incarnation) return
    if (from.entries.some(([actor, counter]) => doc.known(actor as ActorId) < counter)) return
    stop()
    onBack()
  }
  const wake = (): void => {
    registry.locked(key, check).catch((error: unknown) => onWarning?.(`${labelOf(key)} could not be read`, error))
  }
  const stop = (): void => {
    isWaiting = false
    unfollow()
  }
  const unfollow = feed.follow({ wake, ended: stop })
  // Check now, because another client may already have restored the changes.
  wake()
  return stop
}
