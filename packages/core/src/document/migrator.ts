/**
 * Runs an open document's outstanding migrations. Each is computed from the synchronized state and submitted to the
 * server, which accepts only the first migration with a given name, and distributes it like any other change.
 */
import { showsOnlySeed } from './bare-doc.ts'
import type { MigrationFailure, MigrationHost, MigrationPlan, MigrationRun, Step } from './migration-plan.ts'
import { inputOf, stepsOf } from './migration-steps.ts'

export class Migrator<E> implements MigrationRun<E> {
  error: E | undefined
  /** Set if the server did not accept a migration. The document remains usable, unmigrated. */
  #failure: { readonly kind: MigrationFailure; readonly error: E } | undefined
  /** Set if a step threw while converting deleted records, which stay unmigrated. */
  #unconverted: E | undefined
  readonly #plans: readonly MigrationPlan[]
  readonly #host: MigrationHost<E>
  /** The document's incarnation id, if the document was empty at the last check. */
  #blank: string | undefined
  /** The incarnation created on this device. Has no suffix if an earlier release has left it empty. */
  #created: string | undefined
  /** The incarnation known to be fully migrated. */
  #done: string | undefined
  /** The permissions at the time of a permanent refusal. The migration is retried when they change. */
  #refusedUnder: { readonly access: unknown } | undefined
  #isRunning = false
  #isClosed = false
  #wake = (): void => {}

  constructor(plans: readonly MigrationPlan[], host: MigrationHost<E>) {
    const { doc } = host.replica
    this.#plans = plans
    this.#host = host
    this.#blank = showsOnlySeed(doc) ? doc.incarnation : undefined
  }

  get failure(): E | undefined {
    return this.#failure?.error ?? this.#unconverted
  }

  #warn(problem: string, cause: unknown): void {
    this.#unconverted = this.#host.invalid(`${problem}: ${cause}`, cause)
    this.#host.warn(problem, cause)
    this.#host.onStatus()
  }

  get isBehind(): boolean {
    return this.#next()?.name !== undefined
  }

  get isWaiting(): boolean {
    const { replica } = this.#host
    if (!replica.isLive && showsOnlySeed(replica.doc)) return true
    const step = this.#next()
    if (step === undefined || !this.#maySend()) return false
    // After a failure, stop waiting if the step is only bookkeeping, or if a proxy responded instead of the server.
    return this.#failure === undefined || (step.name !== undefined && this.#failure.kind !== 'unreadable')
  }

  touch(): void {
    this.#wake()
    const step = this.#next()
    if (step === undefined) this.#failure = undefined
    else if (!this.#isRunning && this.#host.replica.isLive && this.#maySend()) void this.#run(step)
  }

  close(): void {
    this.#isClosed = true
    this.#wake()
  }

  #maySend(): boolean {
    const { access } = this.#host.replica
    const isRefused = this.#refusedUnder !== undefined && this.#refusedUnder.access === access
    return !this.#isClosed && !isRefused && this.error === undefined && this.#host.mayWrite()
  }

  #next(): Step | undefined {
    const { replica } = this.#host
    const { doc } = replica
    if (doc.incarnation === this.#done) return undefined
    if (showsOnlySeed(doc)) {
      this.#blank = doc.incarnation
      return undefined
    }
    if (doc.incarnation === this.#blank && replica.pending > 0) this.#created = this.#blank
    this.#blank = undefined
    const steps = stepsOf(this.#plans, doc.incarnation, doc.incarnation === this.#created)
    const step = steps.find((each) => !each.isDone(doc))
    if (step === undefined) this.#done = doc.incarnation
    return step
  }

  async #run(step: Step): Promise<void> {
    const { retryLater, onStatus } = this.#host
    this.#isRunning = true
    for (let failures = 0; (await this.#attempt(step)) === 'again' && !this.#isClosed; failures += 1) {
      onStatus()
      await new Promise<void>((resolve) => {
        const cancel = retryLater(failures, resolve)
        void this.#changed().then(cancel).then(resolve)
      })
    }
    this.#isRunning = false
    onStatus()
  }

  async #attempt(step: Step): Promise<'again' | undefined> {
    const { access } = this.#host.replica
    try {
      await this.#migrate(step)
      this.#failure = undefined
    } catch (cause) {
      const kind = this.#host.failureOf(cause)
      if (kind === undefined) this.error = this.#host.invalid(`${cause}`, cause)
      else if (kind === 'invalid') this.error = cause as E
      // It is harmless if the document was closed, or if the user may not write a marker.
      else if (kind !== 'closed' && (kind !== 'denied' || step.name !== undefined))
        this.#failure = { kind, error: cause as E }
      if (kind === 'later' || kind === 'unreadable') return 'again'
      this.#refusedUnder = { access }
    }
    return undefined
  }

  async #migrate(step: Step): Promise<void> {
    const { replica, submit } = this.#host
    const { incarnation } = replica.doc
    // The step is no longer needed once any client has applied it, or the document has been replaced.
    const isOpen = (): boolean => replica.doc.incarnation === incarnation && !step.isDone(replica.doc)
    // Wait for pending edits and provisional changes, since the migration would depend on them.
    const isPending = () => replica.pending || replica.state?.pending.length
    while (isPending()) {
      if (replica.pending) await replica.saved()
      // `saved()` waits neither for later edits nor for provisional changes.
      if (isPending()) await this.#changed()
    }
    if (isOpen()) await submit(this.#changeOf(step))
    while (isOpen()) await this.#changed()
  }

  #changeOf({ name, change }: Step): Uint8Array {
    const { replica, types, invalid } = this.#host
    const warn = (cause: unknown): void => this.#warn(`the migration "${name}" failed for deleted nodes`, cause)
    try {
      return change(inputOf(replica.doc), types, warn)
    } catch (cause) {
      throw invalid(`the migration "${name}" failed: ${cause}`, cause)
    }
  }

  /** Resolves when the document or its status has changed. */
  #changed(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }
}
