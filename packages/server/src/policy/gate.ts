/** The only place that calls the policy, and interprets its answers. */
import { truncate } from '@joinery/core/internal'
import { SessionRefusal } from '@joinery/sync'
import { requireAdmitted } from '../access/admission.ts'
import { ServerError } from '../errors.ts'
import { type Deadline, inTime } from './in-time.ts'
import type { PolicyRequest, PolicyVerdict, PreviewedRequest, PreviewingPolicy, WritePreview } from './policy.ts'

export interface GateOptions extends Deadline {
  readonly policy: PreviewingPolicy | undefined
  /** When to try again after a failure of the policy. */
  readonly retryAfterMs: number
  readonly onFailure: ((error: unknown) => void) | undefined
}

/** Why a request is not allowed. */
export type Denial =
  | { readonly kind: 'denied'; readonly reason: string }
  /** The policy failed. */
  | { readonly kind: 'unknown'; readonly reason: string }

/** Answers what a write would do. */
export type Preview = () => Promise<WritePreview>

const REASON_UNITS_MAX = 500

const noPreview: Preview = () => Promise.reject(new Error('there is no preview of this write'))

export class Gate {
  readonly #options: GateOptions

  constructor(options: GateOptions) {
    this.#options = options
  }

  /** Whether there is no policy, so that everything is allowed. */
  get isOpen(): boolean {
    return this.#options.policy === undefined
  }

  /** Throws `PERMISSION_DENIED`, `POLICY_UNAVAILABLE`, `UNAUTHENTICATED`. */
  async require(request: PolicyRequest, preview?: Preview): Promise<void> {
    const denial = await this.ask(request, preview)
    requireAdmitted(request.principal)
    if (denial === undefined) return
    throw new ServerError(denial.kind === 'denied' ? 'PERMISSION_DENIED' : 'POLICY_UNAVAILABLE', denial.reason)
  }

  /** Throws `POLICY_UNAVAILABLE`. */
  async allows(request: PolicyRequest): Promise<boolean> {
    const denial = await this.ask(request)
    if (denial?.kind === 'unknown') throw new ServerError('POLICY_UNAVAILABLE', denial.reason)
    return denial === undefined
  }

  /** The refusal for a session; undefined if the request is allowed. Synchronous if the policy is. */
  refusal(request: PolicyRequest, preview?: Preview): SessionRefusal | undefined | Promise<SessionRefusal | undefined> {
    const denial = this.ask(request, preview)
    return denial instanceof Promise ? denial.then((late) => this.#asRefusal(late)) : this.#asRefusal(denial)
  }

  #asRefusal(denial: Denial | undefined): SessionRefusal | undefined {
    if (denial === undefined) return undefined
    if (denial.kind === 'denied') return new SessionRefusal('permission_denied', denial.reason)
    return new SessionRefusal('unavailable', denial.reason, { retryAfterMs: this.#options.retryAfterMs })
  }

  ask(request: PolicyRequest, preview: Preview = noPreview): Denial | undefined | Promise<Denial | undefined> {
    const { policy } = this.#options
    if (policy === undefined) return undefined
    try {
      const asked: PreviewedRequest = request.action === 'write' ? { ...request, preview } : request
      const verdict = policy(asked)
      return typeof verdict === 'object' ? this.#inTime(Promise.resolve(verdict)) : denialOf(verdict)
    } catch (error) {
      return this.#failed(error)
    }
  }

  #inTime(verdict: Promise<PolicyVerdict>): Promise<Denial | undefined> {
    return inTime(verdict, 'the policy', this.#options).then(denialOf, (error: unknown) => this.#failed(error))
  }

  #failed(error: unknown): Denial {
    this.#options.onFailure?.(error)
    return { kind: 'unknown', reason: 'the policy of this server failed, so this is refused for now' }
  }
}

/** Only `true` allows: a policy in JavaScript that forgets to return a value refuses. */
function denialOf(verdict: PolicyVerdict): Denial | undefined {
  if (verdict === true) return undefined
  const reason = typeof verdict === 'string' && verdict !== '' ? verdict : 'the policy of this server does not allow it'
  return { kind: 'denied', reason: truncate(reason, REASON_UNITS_MAX) }
}
