/** Keeps one subscriber informed of what it may do in a document, and ends the subscription when that is nothing. */
import type { AccessState } from './frames.ts'
import type { HostedAccess, Opened, Principal } from './ports.ts'
import type { RefusalCode } from './refusal.ts'
import { everythingAllowed, includesRole } from './roles.ts'

export interface AccessWatchOptions {
  readonly access: HostedAccess
  /** The subscriber as it is at the moment: a renewed token may name other groups. */
  readonly principal: () => Principal | undefined
  /** Sends the state; undefined for clients that do not know the frame. */
  readonly tell: ((state: AccessState) => void) | undefined
  /** The subscriber may no longer show itself to others. */
  readonly hide: () => void
  readonly end: (code: RefusalCode, message: string) => void
  /** Present if the subscriber has changes that the server has lost, and can be told so. */
  readonly whenBack?: Opened['whenBack']
}

const LACKING = "the server has lost changes that this device has; keep this copy until an owner's device has sent them"

export class AccessWatch {
  readonly #options: AccessWatchOptions
  readonly #unwatch: () => void
  #state: AccessState = everythingAllowed
  /** Present while the server lacks changes of the subscriber. */
  #endWait: (() => void) | undefined

  constructor(options: AccessWatchOptions) {
    this.#options = options
    this.#unwatch = options.access.watch(() => this.review())
    this.#endWait = options.whenBack?.(() => {
      this.#endWait = undefined
      this.#tell()
    })
  }

  /** Whether others may see the subscriber. */
  get isVisible(): boolean {
    return includesRole(this.#state.role, 'commenter')
  }

  /** Says what the subscriber may do at first, which may have changed since the document was opened. */
  begin(): void {
    this.#state = this.#read()
    if (this.#state.role === 'none') this.#apply()
    // Clients that are not told find out when an edit is refused.
    else this.#tell()
  }

  #tell(): void {
    this.#options.tell?.(this.#endWait === undefined ? this.#state : { ...this.#state, lacking: LACKING })
  }

  #read(): AccessState {
    const { access, principal } = this.#options
    const who = principal()
    return (who && access.of(who)) ?? everythingAllowed
  }

  /** Something may have changed. */
  review(): void {
    const state = this.#read()
    if (isSame(state, this.#state)) return
    const wasVisible = this.isVisible
    const mayNowRecover = this.#endWait !== undefined && state.role === 'owner' && this.#state.role !== 'owner'
    this.#state = state
    if (wasVisible && !this.isVisible) this.#options.hide()
    this.#apply()
    if (mayNowRecover) this.#options.end('unavailable', 'you may now bring back what was lost: subscribe again')
  }

  #apply(): void {
    const { tell, end } = this.#options
    if (this.#state.role === 'none') end('permission_denied', this.#state.reason)
    else if (tell === undefined) end('unavailable', 'what you may do here has changed: subscribe again')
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
