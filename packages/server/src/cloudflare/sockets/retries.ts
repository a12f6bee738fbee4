/** Tracks the refusals that a client retries periodically, but not while it is parked. */
import { decodeServerFrame, kinds, sessionLimits } from '@joinery/sync'
import { tooFastMessage } from '../../features/quotas/feature.ts'
import { peekFrame } from './keep-alives.ts'

const RESPONSES: ReadonlySet<number | undefined> = new Set([kinds.subscribed, kinds.refused, kinds.closed, kinds.ack])
const RETRIED_EDITS: ReadonlySet<string> = new Set(['quota_exceeded', 'missing_dependencies'])
/** Edits count as activity only once they are acknowledged. */
const UNCOUNTED: ReadonlySet<number | undefined> = new Set([kinds.changes, kinds.upload, kinds.unsubscribe])
const ALWAYS_DUE = -1

export class Retries {
  readonly #revision: () => number
  readonly #requests = new Map<number, { readonly id: string; readonly revision: number }>()
  readonly #idsByHandle = new Map<number, string>()
  /** The revision at which each document was last refused. */
  readonly #refused = new Map<string, number>()
  #hasForgotten = false

  /** @param revision returns a number that grows with each change of the tenant's data. */
  constructor(revision: () => number) {
    this.#revision = revision
  }

  /** Whether a refusal is older than the last change, so that a retry might succeed. */
  get isDue(): boolean {
    return this.#hasForgotten || [...this.#refused.values()].some((revision) => revision < this.#revision())
  }

  /** Records a frame from the client, and returns whether it may be part of a retry. */
  received(bytes: Uint8Array): boolean {
    const frame = bytes[0] === kinds.subscribe ? peekFrame(bytes) : undefined
    if (frame?.kind !== 'subscribe' || frame.query !== undefined) return UNCOUNTED.has(bytes[0])
    this.#remember(this.#requests, frame.request, { id: frame.id, revision: this.#revision() })
    return this.#refused.has(frame.id)
  }

  sent(bytes: Uint8Array): void {
    if (!RESPONSES.has(bytes[0])) return
    const frame = decodeServerFrame(bytes)
    if (frame.kind === 'subscribed') this.#responded(frame.request, false, frame.handle)
    else if (frame.kind === 'ack') this.#judged(frame.handle, false)
    else if (frame.kind === 'closed') this.#judged(frame.handle, frame.code === 'permission_denied')
    else if (frame.kind === 'refused') {
      if (frame.batch === 0) this.#responded(frame.handle, frame.code === 'permission_denied')
      // A rate limit can have the code of a quota, but ends without any change.
      else if (frame.message === tooFastMessage) this.#judged(frame.handle, true, ALWAYS_DUE)
      else this.#judged(frame.handle, RETRIED_EDITS.has(frame.code))
    }
  }

  #responded(number: number, isRetried: boolean, handle?: number): void {
    const request = this.#requests.get(number)
    if (request === undefined) return
    this.#requests.delete(number)
    if (handle !== undefined) this.#remember(this.#idsByHandle, handle, request.id)
    if (isRetried) this.#remember(this.#refused, request.id, request.revision)
    else this.#refused.delete(request.id)
  }

  #judged(handle: number, isRetried: boolean, revision = this.#revision()): void {
    const id = this.#idsByHandle.get(handle)
    if (id === undefined) return
    if (isRetried) this.#remember(this.#refused, id, revision)
    else this.#refused.delete(id)
  }

  #remember<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): void {
    if (map.size > 2 * sessionLimits.channelsMax) this.#hasForgotten = true
    else map.set(key, value)
  }
}
