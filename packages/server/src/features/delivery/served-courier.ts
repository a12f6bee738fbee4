/** Serves the delivery channel to one subscription. */
import { encodeBundle, encodeUtf8 } from '@joinery/core'
import { type Budget, type Principal, SessionRefusal } from '@joinery/sync'
import type { DeliveryMessage, DeliveryOutcome, ExtensionSubscriber, ServedExtension } from '@joinery/sync/internal'
import { includesRole } from '@joinery/sync/internal/device'
import type { KeyedMutex } from '@joinery/sync/keyed-mutex'
import type { SignOuts } from '../../access/sign-outs.ts'
import type { ServiceParts } from '../../api/assemble.ts'
import type { KeyRing } from '../../keys.ts'
import { reading } from '../../policy/requests.ts'
import { type Request, readRequest } from './request.ts'
import { type Holder, revocationName, type Ticket, type Tickets } from './tickets.ts'

export interface Credentials {
  readonly keys?: KeyRing | undefined
  readonly signOuts?: SignOuts | undefined
}

interface DeliveryContext extends Credentials, Pick<ServiceParts, 'gate' | 'scheduler' | 'nowMs' | 'onWarning'> {
  readonly tickets: Tickets
  /** Makes a revocation wait for the deliveries that it is too late to stop. */
  readonly holders: KeyedMutex
  /** The bytes of unanswered requests. */
  readonly budget: Budget
}

const RENEWAL_MS = 3_600_000
const UNANSWERED_MAX = 4

export class ServedCourier implements ServedExtension {
  readonly #context: DeliveryContext
  readonly #subscriber: ExtensionSubscriber
  #unanswered = 0
  #hasEnded = false
  #cancelRenewal: (() => void) | undefined

  constructor(subscriber: ExtensionSubscriber, context: DeliveryContext) {
    this.#context = context
    this.#subscriber = subscriber
  }

  receive(payload: Uint8Array): void {
    const request = readRequest(payload)
    const { tenant } = this.#subscriber.principal
    const release = this.#unanswered < UNANSWERED_MAX ? this.#context.budget.take(tenant, payload.length) : undefined
    this.#unanswered += 1
    void Promise.resolve(release && this.#attempt(this.#handle(request))).then((outcome = 'later') => {
      this.#unanswered -= 1
      release?.()
      this.#send({ kind: 'answer', id: request.id, outcome })
    })
  }

  ended(): void {
    this.#hasEnded = true
    this.#cancelRenewal?.()
  }

  get #holder(): Holder {
    const { principal, subscription } = this.#subscriber
    return { principal, id: subscription.request.id }
  }

  #attempt(task: Promise<DeliveryOutcome>): Promise<DeliveryOutcome> {
    return task.catch((cause) => {
      if (!this.#hasEnded) this.#context.onWarning?.('a delivery request failed', cause)
      return 'later'
    })
  }

  async #handle(request: Request): Promise<DeliveryOutcome> {
    const { tickets, holders } = this.#context
    const holder = this.#holder
    if (request.kind === 'key') return this.#sendKey()
    if (request.kind === 'revoke') {
      const exists = this.#subscriber.subscription.document.incarnation !== ''
      if (exists) await holders.run(revocationName(holder), () => tickets.revoke(holder))
      return this.#sendKey()
    }
    const ticket = request.kind === 'deliver' ? await tickets.open(request.ticket) : undefined
    if (ticket?.id !== holder.id || ticket.principal.tenant !== holder.principal.tenant) return 'undeliverable'
    if (!request.changes.every((signed) => ticket.verify(...signed))) return 'undeliverable'
    const payload = encodeBundle(request.changes.map(([change]) => change))
    return holders.run(revocationName(ticket), () => this.#deliver(ticket, payload))
  }

  async #sendKey(): Promise<DeliveryOutcome> {
    const { tickets, scheduler } = this.#context
    this.#cancelRenewal?.()
    if (!this.#hasEnded) this.#cancelRenewal = scheduler.after(RENEWAL_MS, () => void this.#attempt(this.#sendKey()))
    this.#send({ kind: 'key', ...(await tickets.issue(this.#holder)) })
    return 'done'
  }

  async #deliver(ticket: Ticket, payload: Uint8Array): Promise<DeliveryOutcome> {
    const { tickets, gate } = this.#context
    const { document, request } = this.#subscriber.subscription
    const principal = authorOf(ticket, this.#subscriber.principal)
    const denied = await gate.refusal(reading(principal, ticket.id, 'session'))
    const isValid = (await tickets.isValid(ticket)) && this.#isAuthenticated(ticket)
    if (!isValid || this.#hasEnded || document.incarnation === '') return 'undeliverable'
    // The source is not the subscription, so that the courier gets the update that confirms the changes.
    const submission = { principal, mayRecover: false, source: ticket, type: request.type, payload }
    const refusal = denied ?? (await document.submit(submission)).refusal
    if (refusal === undefined) return 'done'
    if (!(refusal instanceof SessionRefusal) || refusal.retryAfterMs > 0) return 'later'
    return refusal.code === 'missing_dependencies' ? 'undeliverable' : 'refused'
  }

  #isAuthenticated({ principal, issuedAtMs }: Ticket): boolean {
    const { keys, signOuts, nowMs } = this.#context
    const courier = this.#subscriber.principal
    if (principal.key !== undefined) return keys?.admits(principal.key) === true
    // Only another anonymous client shows that the server still admits them.
    if (principal.subject === undefined) return (courier.key ?? courier.subject) === undefined
    // An expired token must not let anybody write who otherwise could not.
    const hasExpired = nowMs() >= (principal.expiresAtMs ?? Infinity)
    if (hasExpired && !includesRole(this.#subscriber.access().role, 'writer')) return false
    return !signOuts?.concerns(principal, issuedAtMs)
  }

  #send(message: DeliveryMessage): void {
    if (!this.#subscriber.isCongested()) this.#subscriber.send(encodeUtf8(JSON.stringify(message)))
  }
}

/** People who deliver their own changes do so under their present credential. */
function authorOf({ principal }: Ticket, courier: Principal): Principal {
  const isSame = courier.subject !== undefined && courier.subject === principal.subject
  return isSame ? { ...courier, node: principal.node } : principal
}
