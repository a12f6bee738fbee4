/** Notifies a subscriber when its access to a document changes, and ends the subscription if access is revoked. */
import type { RefusalCode } from '../wire/refusal.ts'
import type { AccessState } from '../wire/roles.ts'
import { everythingAllowed, includesRole } from '../wire/roles.ts'
import type { HostedAccess, Opened, Principal } from './ports.ts'

export interface AccessWatchOptions {
  readonly access: HostedAccess
  /** Returns the subscriber's current identity. A renewed token may have different groups. */
  readonly principal: () => Principal | undefined
  /** Sends the access state to the client. */
  readonly tell: (state: AccessState) => void
  /** Called when the subscriber is no longer allowed to publish presence. */
  readonly hide: () => void
  readonly end: (code: RefusalCode, message: string) => void
  /** Waits for lost changes to be restored. Set if the subscriber has those changes. */
  readonly whenBack?: Opened['whenBack']
}

export const LACKING: string =
  "the server has lost changes that this device has; keep this copy until an owner's device has sent them"

export class AccessWatch {
  readonly #options: AccessWatchOptions
  readonly #unwatch: () => void
  #state: AccessState = everythingAllowed
  /** Cancels the wait for lost changes. Set while the server is missing changes that the subscriber has. */
  #endWait: (() => void) | undefined

  constructor(options: AccessWatchOptions) {
    this.#options = options
    this.#unwatch = options.access.watch(() => this.review())
    this.#endWait = options.whenBack?.(() => {
      this.#endWait = undefined
      this.#tell()
    })
  }

  get state(): AccessState {
    return this.#state
  }

  /** Whether the subscriber's presence may be shown to others. */
  get isVisible(): boolean {
    return includesRole(this.#state.role, 'commenter')
  }

  /** Sends the initial access state, which may have changed since the document was opened. */
  begin(): void {
    this.#state = this.#read()
    this.#apply()
  }

  #tell(): void {
    this.#options.tell(this.#endWait === undefined ? this.#state : { ...this.#state, lacking: LACKING })
  }

  #read(): AccessState {
    const { access, principal } = this.#options
    const who = principal()
    return (who && access.of(who)) ?? everythingAllowed
  }

  /** Re-reads the access state and applies any change. */
  review(): void {
    const state = this.#read()
    if (isSame(state, this.#state)) return
    const wasVisible = this.isVisible
    const mayNowRecover = this.#endWait !== undefined && state.role === 'owner' && this.#state.role !== 'owner'
    this.#state = state
    if (wasVisible && !this.isVisible) this.#options.hide()
    this.#apply()
    if (mayNowRecover) this.#options.end('unavailable', 'you can now restore the lost changes: subscribe again')
  }

  #apply(): void {
    if (this.#state.role === 'none') this.#options.end('permission_denied', this.#state.reason)
    else this.#tell()
  }

  stop(): void {
    this.#unwatch()
    this.#endWait?.()
  }
}

function isSame(one: AccessState, other: AccessState): boolean {
  if (one === other) return true
  return one.role === other.role && JSON.stringify(one.fields) === JSON.stringify(other.fields)
}
