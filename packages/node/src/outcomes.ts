/** Tracks the pending promises of callers that are waiting for the replication engine. */
import type { ChangeHeader } from '@joinery/core'
import type { Scheduler } from '@joinery/sync'
import type { IncarnationKey, Output } from '@joinery/sync/replication'
import { NodeError } from './errors.ts'
import type { NodeLimits } from './limits.ts'

/** Called synchronously, before the engine's next output is performed. */
export type OnAdmitted = (headers: readonly ChangeHeader[]) => void

interface TicketWaiter {
  readonly resolve: (headers: readonly ChangeHeader[]) => void
  readonly reject: (error: Error) => void
  readonly isWrite: boolean
  readonly onAdmitted: OnAdmitted | undefined
}

type Replicated = Extract<Output, { type: 'replicated' }>
type OutcomeLimits = Pick<NodeLimits, 'replicationWaitersMax'>

interface ReplicationWaiter {
  readonly resolve: (failure?: Error) => void
  readonly incarnation: IncarnationKey
  readonly header: ChangeHeader
  readonly cancel: () => void
}

/** Tickets of requests that only read or wait start here, so that observers can tell them from edits. */
const READ_TICKETS = 2 ** 52

export const isEditTicket = (ticket: number): boolean => ticket < READ_TICKETS

export class Outcomes {
  readonly #scheduler: Pick<Scheduler, 'after'>
  readonly #limits: OutcomeLimits
  readonly #byTicket = new Map<number, TicketWaiter>()
  readonly #replications = new Set<ReplicationWaiter>()
  #lastTicket = 0

  constructor(scheduler: Pick<Scheduler, 'after'>, limits: OutcomeLimits) {
    this.#scheduler = scheduler
    this.#limits = limits
  }

  /** Returns a new request id (`ticket`) and a promise for the request's result. */
  ticket(
    isWrite: boolean,
    onAdmitted?: OnAdmitted,
    isEdit: boolean = isWrite,
  ): { readonly ticket: number; readonly outcome: Promise<readonly ChangeHeader[]> } {
    this.#lastTicket += 1
    const ticket = this.#lastTicket + (isEdit ? 0 : READ_TICKETS)
    const outcome = new Promise<readonly ChangeHeader[]>((resolve, reject) => {
      this.#byTicket.set(ticket, { resolve, reject, isWrite, onAdmitted })
    })
    return { ticket, outcome }
  }

  admitted(ticket: number, headers: readonly ChangeHeader[]): void {
    const waiter = this.#byTicket.get(ticket)
    waiter?.onAdmitted?.(headers)
    waiter?.resolve(headers)
    this.#byTicket.delete(ticket)
  }

  refused(ticket: number, error: Error): void {
    this.#byTicket.get(ticket)?.reject(error)
    this.#byTicket.delete(ticket)
  }

  /** Resolves to undefined when another node has stored the change, or else to the reason. */
  replication(incarnation: IncarnationKey, header: ChangeHeader, waitMs: number): Promise<Error | undefined> {
    if (this.#replications.size >= this.#limits.replicationWaitersMax) {
      const message = 'too many changes are waiting to be replicated: retry when other nodes are reachable'
      return Promise.resolve(new NodeError('NODE_NOT_REPLICATED', message))
    }
    return new Promise((resolve) => {
      const cancel = this.#scheduler.after(waitMs, () => {
        this.#replications.delete(waiter)
        resolve(new NodeError('NODE_NOT_REPLICATED', 'no other node has confirmed the change yet'))
      })
      const waiter: ReplicationWaiter = { incarnation, header, resolve, cancel }
      this.#replications.add(waiter)
    })
  }

  replicated({ life: incarnation, actor, counter }: Replicated): void {
    for (const waiter of this.#replications) {
      const { header } = waiter
      const isSame =
        waiter.incarnation.document === incarnation.document &&
        waiter.incarnation.incarnation === incarnation.incarnation
      if (!isSame || header.actor !== actor || header.first + header.length - 1 > counter) continue
      this.#replications.delete(waiter)
      waiter.cancel()
      waiter.resolve()
    }
  }

  /** Rejects pending writes. Pending reads are not affected. */
  refuseWrites(error: Error): void {
    for (const [ticket, { isWrite }] of this.#byTicket) if (isWrite) this.refused(ticket, error)
  }

  /** Rejects all pending reads and writes. */
  refuseAll(error: Error): void {
    for (const { reject } of this.#byTicket.values()) reject(error)
    this.#byTicket.clear()
  }

  /** Rejects all waiting callers after the engine has stopped. */
  stop(): void {
    const error = new NodeError('NODE_STOPPED', 'the node is stopping')
    this.refuseAll(error)
    for (const { cancel, resolve } of this.#replications) {
      cancel()
      resolve(error)
    }
    this.#replications.clear()
  }
}
