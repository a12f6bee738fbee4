/** The only module that calls the application's policy and interprets its results. */
import { truncate } from '@joinery/core/internal'
import { SessionRefusal } from '@joinery/sync'
import { requireAdmitted } from '../access/admission.ts'
import { ServerError } from '../errors.ts'
import { type Deadline, inTime } from './in-time.ts'
import type { PolicyRequest, PolicyVerdict, PreviewedRequest, PreviewingPolicy, WritePreview } from './policy.ts'

export interface GateOptions extends Deadline {
  readonly policy: PreviewingPolicy | undefined
  /** How long clients should wait before retrying after the policy has failed. */
  readonly retryAfterMs: number
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

/** Why a request is not allowed. */
export type Denial =
  | { readonly kind: 'denied'; readonly reason: string }
  /** The policy threw, rejected or timed out. */
  | { readonly kind: 'unknown'; readonly reason: string }

/** Computes the effect that a write would have. */
export type Preview = () => Promise<WritePreview>

const REASON_UNITS_MAX = 500

const noPreview: Preview = () => Promise.reject(new Error('no preview is available for this write'))

export class Gate {
  readonly #options: GateOptions

  constructor(options: GateOptions) {
    this.#options = options
  }

  /** Whether there is no policy, so that everything is allowed. */
  get isOpen(): boolean {
    return this.#options.policy === undefined
  }

  /** Throws `PERMISSION_DENIED`, `POLICY_UNAVAILABLE` or `UNAUTHENTICATED` unless the request is allowed. */
  async require(request: PolicyRequest, preview?: Preview): Promise<void> {
    const denial = await this.ask(request, preview)
    requireAdmitted(request.principal)
    if (denial === undefined) return
    throw new ServerError(denial.kind === 'denied' ? 'PERMISSION_DENIED' : 'POLICY_UNAVAILABLE', denial.reason)
  }

  /** Returns whether the policy allows a request. Throws `POLICY_UNAVAILABLE` if the policy fails. */
  async allows(request: PolicyRequest): Promise<boolean> {
    const denial = await this.ask(request)
    if (denial?.kind === 'unknown') throw new ServerError('POLICY_UNAVAILABLE', denial.reason)
    return denial === undefined
  }

  /** Returns the refusal to send to a session, or undefined if allowed. Returns a promise only if the policy does. */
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
    this.#options.onWarning?.('the policy failed', error)
    return { kind: 'unknown', reason: 'the server policy could not be evaluated: try again later' }
  }
}

/** Only `true` allows a request, so a JavaScript policy that forgets to return a value denies it. */
function denialOf(verdict: PolicyVerdict): Denial | undefined {
  if (verdict === true) return undefined
  const reason = typeof verdict === 'string' && verdict !== '' ? verdict : 'the server policy denied the request'
  return { kind: 'denied', reason: truncate(reason, REASON_UNITS_MAX) }
}
