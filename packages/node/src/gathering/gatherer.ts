/** The caller's side: runs an operation on one owner of each document, and tells which had none that responded. */
import type { Holdings } from '@joinery/sync/placement'
import type { Mark } from '@joinery/sync/tokens'
import type { PlacementHost } from '../placement/placement-host.ts'
import { placementHostOf } from '../placement/registry.ts'
import { addRemarks } from '../remarks.ts'
import { TokenError, type TokenErrorCode } from '../tokens/errors.ts'
import { hostOf, type TokenHost } from '../tokens/host.ts'
import { TokenStep } from '../tokens/token-step.ts'
import type { TokenContext } from '../tokens/types.ts'
import { codeOf } from '../tokens/waiters.ts'
import type { JoineryNode } from '../types.ts'
import { describeGap, Losses, silenceOf } from './gaps.ts'
import { decodeResponse, encode, type Request, type Response } from './messages.ts'
import { OwnerChoice } from './owner-choice.ts'
import { Responder, WAIT_MS_MAX } from './responder.ts'
import type { Answer, Failure, Gathered, Incomplete, MaybeIncomplete, Operation, View } from './types.ts'

/** How long, and at what interval, owners that lack documents are asked again. They may be about to catch up. */
const RETRY_MS_MAX = 5_000
const RETRY_MS = 250

/** An operation that all nodes have registered under one name. */
export interface Procedure<Argument, Result> extends Operation<Argument, Result> {
  readonly name: string
}

interface Job<Argument, Result> {
  readonly procedure: Procedure<Argument, Result>
  readonly argumentFor: (documents: readonly string[]) => Argument
  readonly step: TokenStep | undefined
  readonly marks: readonly Mark[]
  readonly answers: Answer<Result>[]
  fetch: boolean
  acceptsBehind: boolean
}

export class Gatherer {
  readonly view: View
  readonly host: TokenHost
  /** Does nothing, so it shows only that an owner holds the documents and has the marks. */
  readonly reach: Procedure<null, null> = { name: 'reach', kind: 'query', run: () => null }
  readonly #placement: PlacementHost
  readonly #holdings: Holdings
  readonly #responder: Responder
  readonly #choice: OwnerChoice
  readonly #losses: Losses

  constructor(node: JoineryNode, view: View) {
    this.view = view
    this.host = hostOf(node)
    const placement = placementHostOf(node)
    if (view.erase !== undefined) placement.eraseDerived = view.erase
    placement.onLayout = view.onRules
    this.#placement = placement
    this.#holdings = placement.placed.holdings
    this.#responder = new Responder(this.host, view, this.#holdings)
    this.#responder.operations.set(this.reach.name, this.reach)
    this.#choice = new OwnerChoice(this.#holdings)
    this.#losses = new Losses(node, this.host.parts.options.scheduler)
  }

  /** Begins to answer other nodes. Call it when all operations are defined and the view is filled. */
  open(): void {
    this.#placement.forwarder.serve = (from, request) => this.#responder.serve(from, request)
  }

  define<Argument, Result>(name: string, operation: Operation<Argument, Result>): Procedure<Argument, Result> {
    this.#responder.operations.set(name, operation)
    return { name, ...operation }
  }

  /** Whether a rule applies to the view's documents, or once did. Otherwise operations simply run on this node. */
  get isSharded(): boolean {
    return this.#placement.placed.hasHadRules
  }

  /** Only for a sharded view. Each owner reports `digestOf` its documents, and the caller adds them up. */
  get digests(): Pick<Holdings, 'digestOf' | 'digestWith'> {
    return this.#holdings
  }

  /** Changes with the rule and the declared nodes. */
  get version(): string {
    return this.#holdings.version
  }

  /** The patterns that have a rule, and those that once had one. */
  get patterns(): { readonly current: readonly string[]; readonly removed: readonly string[] } {
    const { rules, removed } = this.#holdings.placement
    return { current: rules.map(({ pattern }) => pattern), removed }
  }

  /** Returns the owners of a document, sorted by name, and those of them that are believed to respond. */
  ownersOf(document: string): { readonly all: readonly string[]; readonly responsive: readonly string[] } {
    const holdings = this.#holdings
    const declared = () => holdings.placement.nodes.filter(({ isRetired }) => !isRetired).map(({ node }) => node)
    const all = (holdings.ownersOf(document) ?? declared()).toSorted()
    const candidates = holdings.candidates()
    return { all, responsive: all.filter((node) => candidates.includes(node)) }
  }

  /** Returns whether this node's view can answer for a document. */
  holds(document: string): boolean {
    if (!this.isSharded || !this.view.documents.has(document)) return true
    return this.#holdings.has(document, this.host.parts.options.node)
  }

  /** Throws `PLACEMENT_ELSEWHERE` unless this node holds the documents. */
  requireHeld(documents: Iterable<string> = this.view.documents): void {
    if (!this.isSharded || [...documents].every((document) => this.holds(document))) return
    throw this.#refusal('PLACEMENT_ELSEWHERE', 'the data is sharded, and this node does not store all that is needed')
  }

  /** Runs an operation for one document. Throws `PLACEMENT_NO_OWNER`, and the errors of `gather`. */
  async ask<A, R>(procedure: Procedure<A, R>, document: string, argument: A, context?: TokenContext): Promise<R> {
    const gathered = await this.gather(procedure, [document], () => argument, context)
    return this.whole(gathered)[0] as R
  }

  /** Throws the errors of the operation, `TokenError` and, for a command, `PLACEMENT_UNCONFIRMED`. */
  async gather<A, R>(
    procedure: Procedure<A, R>,
    documents: readonly string[],
    argumentFor: (documents: readonly string[]) => A,
    context?: TokenContext,
  ): Promise<Gathered<R>> {
    const { node, scheduler } = this.host.parts.options
    if (!this.isSharded) {
      const result = await procedure.run(argumentFor(documents), documents)
      return { answers: [{ node, documents, result }], unanswered: [] }
    }
    const step = context instanceof TokenStep ? context : undefined
    const own = procedure.reads ? await new TokenStep(this.host, {}).marksAfter(procedure.reads) : []
    const job: Job<A, R> = {
      procedure,
      argumentFor,
      step,
      marks: [...own, ...(step?.given ?? [])],
      answers: [],
      fetch: false,
      acceptsBehind: false,
    }
    let unanswered = await this.#askOwners(job, documents, this.#candidates())
    // Fetching is slow, and an owner that is behind may be wrong. Both wait until no other has answered.
    job.fetch = true
    job.acceptsBehind = true
    const untilMs = scheduler.nowMs() + RETRY_MS_MAX
    for (let pauseMs = 0; this.#hasCandidate(unanswered) && scheduler.nowMs() < untilMs; pauseMs = RETRY_MS) {
      if (pauseMs > 0) await new Promise<void>((resolve) => scheduler.after(pauseMs, resolve))
      unanswered = await this.#askOwners(job, unanswered, this.#candidates())
    }
    return { answers: job.answers, unanswered }
  }

  /** Runs a query on one node. Returns undefined unless it holds all documents, and has received `marks` in time. */
  async askNode<A, R>(
    procedure: Procedure<A, R>,
    { node, documents }: Source,
    argument: A,
    marks: readonly Mark[] = [],
  ): Promise<R | undefined> {
    const job: Job<A, R> = {
      procedure,
      argumentFor: () => argument,
      step: undefined,
      marks,
      answers: [],
      fetch: false,
      acceptsBehind: true,
    }
    const lacking = await this.#askOwner(job, documents, node)
    return lacking.length === 0 ? job.answers[0]?.result : undefined
  }

  /** Returns the results. Throws `PLACEMENT_NO_OWNER` if a document had no owner that responded. */
  whole<R>({ answers, unanswered }: Gathered<R>): R[] {
    if (unanswered.length > 0) this.incomplete(unanswered, false)
    return answers.map(({ result }) => result)
  }

  /** Describes what a list lacks. Unless that is allowed, throws `PLACEMENT_NO_OWNER` or `PLACEMENT_LOST`. */
  incomplete(unanswered: readonly string[], isAllowed: boolean): MaybeIncomplete {
    if (!this.isSharded) return {}
    const incomplete = unanswered.length > 0 ? this.#silence(unanswered) : this.#losses.describe()
    if (incomplete === undefined) return {}
    if (isAllowed) return { incomplete }
    const code = incomplete.isLost ? 'PLACEMENT_LOST' : 'PLACEMENT_NO_OWNER'
    throw this.#refusal(code, describeGap(incomplete), { incomplete: { ...incomplete } })
  }

  /** Throws `PLACEMENT_LOST` while a loss is reported. Call it before saying that something does not exist. */
  requireNoLoss(): void {
    this.incomplete([], false)
  }

  /** Describes the documents for which no running node can answer, if there are any. */
  async unavailable(): Promise<Incomplete | undefined> {
    const { unanswered } = await this.gather(this.reach, [...this.view.documents], () => null)
    return unanswered.length === 0 ? undefined : this.#silence(unanswered)
  }

  #silence(unanswered: readonly string[]): Incomplete {
    const holdings = this.#holdings
    const responding = holdings.candidates().filter((node) => this.#isConnected(node))
    return silenceOf(holdings, unanswered, responding)
  }

  #isConnected(node: string): boolean {
    const { transports, options } = this.host.parts
    return node === options.node || transports.reaches(node)
  }

  /** A lost connection reveals a failure long before a call times out. */
  #candidates(): string[] {
    const rank = (node: string): number => Number(!this.#isConnected(node))
    return this.#holdings.candidates().sort((a, b) => rank(a) - rank(b))
  }

  #hasCandidate(documents: readonly string[]): boolean {
    const candidates = documents.length === 0 ? [] : this.#candidates()
    return documents.some((document) => this.#choice.ownerOf(document, candidates) !== undefined)
  }

  /** Asks the first candidate that owns each document, and then the next. Returns the documents that none holds. */
  async #askOwners<A, R>(
    job: Job<A, R>,
    documents: readonly string[],
    candidates: readonly string[],
  ): Promise<string[]> {
    const { node: self, scheduler } = this.host.parts.options
    const groups = this.#choice.group(documents, candidates)
    const rest = Array.from(groups, async ([owner, some]) => {
      if (owner === undefined) return some
      // The requests are sent first, so that the other owners work while this node does.
      if (owner === self && groups.size > 1) await new Promise<void>((resolve) => scheduler.soon(resolve))
      const lacking = await this.#askOwner(job, some, owner)
      const others = candidates.filter((node) => node !== owner)
      return lacking.length === 0 ? [] : await this.#askOwners(job, lacking, others)
    })
    return (await Promise.all(rest)).flat()
  }

  /** Returns the documents for which the node has not run the operation. */
  async #askOwner<A, R>(job: Job<A, R>, documents: readonly string[], node: string): Promise<readonly string[]> {
    const { procedure, argumentFor, step, fetch, acceptsBehind } = job
    const marks = job.marks.filter(({ document }) => documents.includes(document) || !this.view.documents.has(document))
    const waitMs = step?.remainingMs() ?? WAIT_MS_MAX
    const argument = argumentFor(documents)
    const request = { operation: procedure.name, documents, argument, fetch, acceptsBehind, marks, waitMs }
    let response: Response | undefined
    try {
      response = await this.#send(node, procedure.kind, request)
    } catch (error) {
      if (codeOf(error) === 'TOKEN_TIMEOUT' && step === undefined) return documents
      if (codeOf(error) === 'TOKEN_TIMEOUT' && waitMs > WAIT_MS_MAX) return await this.#askOwner(job, documents, node)
      throw procedure.kind === 'command' && codeOf(error) === 'PLACEMENT_ELSEWHERE' ? this.#unconfirmed(node) : error
    }
    const lacking = new Set(response?.lacking ?? documents)
    const held = lacking.size === 0 ? documents : documents.filter((document) => !lacking.has(document))
    if (held.length === 0) return documents
    job.answers.push({ node, documents: held, result: response?.result as R })
    if (step !== undefined) for (const document of held) step.answeredBy.set(document, node)
    return lacking.size === 0 ? [] : documents.filter((document) => lacking.has(document))
  }

  async #send(node: string, kind: Operation['kind'], request: Request): Promise<Response | undefined> {
    if (node === this.host.parts.options.node) return await this.#responder.respond(node, request)
    const outcome = await this.#placement.forwarder.send(node, { kind, request: encode(request) })
    if (outcome === 'declined') return undefined
    const response = outcome === 'silent' ? undefined : decodeResponse(outcome)
    if (response === undefined && kind === 'command') throw this.#unconfirmed(node)
    addRemarks(response?.remarks)
    if (response?.failure !== undefined) throw this.#errorOf(response.failure)
    this.#losses.heard(node, response?.lostShards)
    return response
  }

  #unconfirmed(node: string): Error {
    return this.#refusal('PLACEMENT_UNCONFIRMED', `the write was sent to ${node}, which has not confirmed it`)
  }

  #refusal(code: string, message: string, extra?: Failure['extra']): Error {
    return this.#errorOf({ code, message, extra })
  }

  #errorOf(failure: Failure): Error {
    const { code, message } = failure
    if (code?.startsWith('TOKEN_')) return new TokenError(code as TokenErrorCode, message)
    return this.view.errorOf(failure) ?? Object.assign(new Error(message), { code })
  }
}

/** A node, and the documents that it answers for. */
export type Source = Pick<Answer<unknown>, 'node' | 'documents'>
