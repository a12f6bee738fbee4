/** Runs an open document's outstanding migrations whenever it is online and writable. */
import type { FieldSpecs, Migration } from '@joinery/core'
import { planOf } from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'
import type { ClientContext } from '../document/context.ts'
import { mayWrite } from '../local/may-write.ts'
import { showsOnlySeed } from '../local/replica-state.ts'
import { connectWaitMs } from '../local/retry.ts'
import type { DocReplica } from '../local/storage-provider.ts'
import { type MigrateOptions, migrate, type Step } from './migrate.ts'

export interface MigratorOptions<S extends FieldSpecs> extends MigrateOptions<S> {
  readonly replica: Pick<DocReplica<S>, 'doc' | 'pending' | 'saved' | 'state' | 'isLive' | 'access'>
  readonly id: string
  readonly context: Pick<ClientContext, 'host' | 'limits'>
  readonly migrations: readonly Migration[]
  readonly onStatus: () => void
}

export class Migrator<S extends FieldSpecs> {
  /** Set if a migration step has thrown. `loaded` then rejects. */
  error: ClientError | undefined
  /** Set if the server did not accept a migration. The document remains usable, unmigrated. */
  #failure: ClientError | undefined
  /** Set if a step threw while converting deleted records, which stay unmigrated. */
  #unconverted: ClientError | undefined
  readonly #options: MigratorOptions<S>
  /** The document's incarnation id, if the document was empty at the last check. */
  #blank: string | undefined
  /** The incarnation created on this device. Has no suffix if the document was first opened without migrations. */
  #created: string | undefined
  /** The incarnation known to be fully migrated. */
  #done: string | undefined
  /** The permissions at the time of a permanent refusal. The migration is retried when they change. */
  #refusedUnder: { readonly access: unknown } | undefined
  #isRunning = false
  #isClosed = false
  #wake = (): void => {}

  constructor(options: MigratorOptions<S>) {
    const { doc } = options.replica
    this.#options = options
    this.#blank = showsOnlySeed(doc) ? doc.incarnation : undefined
  }

  /** A non-fatal migration error. The document remains usable. */
  get failure(): ClientError | undefined {
    return this.#failure ?? this.#unconverted
  }

  #warn(problem: string, cause: unknown): void {
    const { id, onStatus } = this.#options
    this.#unconverted = new ClientError('CLIENT_ARGUMENT', `${problem}: ${cause}`, { cause })
    console.warn(`Joinery: in document "${id}", ${problem}:`, cause)
    onStatus()
  }

  /** Whether the document still needs a migration. */
  get isBehind(): boolean {
    return this.#next()?.name !== undefined
  }

  /** Whether `loaded` must wait for migrations while the client is online. */
  get isWaiting(): boolean {
    const { replica } = this.#options
    if (!replica.isLive && showsOnlySeed(replica.doc)) return true
    const step = this.#next()
    if (step === undefined || !this.#maySend()) return false
    // After a failure, stop waiting if the step is only bookkeeping, or if a proxy responded instead of the server.
    return this.#failure === undefined || (step.name !== undefined && this.#failure.code !== 'CLIENT_BAD_ANSWER')
  }

  /** Starts the next step if possible. Called when the connection or the document may have changed. */
  touch(): void {
    this.#wake()
    const step = this.#next()
    if (step === undefined) this.#failure = undefined
    else if (!this.#isRunning && this.#options.replica.isLive && this.#maySend()) void this.#run(step)
  }

  close(): void {
    this.#isClosed = true
    this.#wake()
  }

  #maySend(): boolean {
    const { access } = this.#options.replica
    const isRefused = this.#refusedUnder !== undefined && this.#refusedUnder.access === access
    const isAllowed = access === undefined || mayWrite(access)
    return !this.#isClosed && !isRefused && this.error === undefined && isAllowed
  }

  #next(): Step | undefined {
    const { migrations, replica } = this.#options
    const { doc } = replica
    if (doc.incarnation === this.#done) return undefined
    if (showsOnlySeed(doc)) {
      this.#blank = doc.incarnation
      return undefined
    }
    if (doc.incarnation === this.#blank && replica.pending > 0) this.#created = this.#blank
    this.#blank = undefined
    const steps = stepsOf(migrations, doc.incarnation, doc.incarnation === this.#created)
    const step = steps.find((each) => !each.isDone(doc))
    if (step === undefined) this.#done = doc.incarnation
    return step
  }

  async #run(step: Step): Promise<void> {
    const { context, onStatus } = this.#options
    this.#isRunning = true
    for (let failures = 0; (await this.#attempt(step)) === 'again' && !this.#isClosed; failures += 1) {
      onStatus()
      await new Promise<void>((resolve) => {
        const cancel = context.host.setTimer(connectWaitMs(context, failures), resolve)
        void this.#changed().then(cancel).then(resolve)
      })
    }
    this.#isRunning = false
    onStatus()
  }

  async #attempt(step: Step): Promise<'again' | undefined> {
    const { access } = this.#options.replica
    try {
      const warn = (cause: unknown): void => this.#warn(`the migration "${step.name}" failed for deleted nodes`, cause)
      await migrate(step, this.#options, () => this.#changed(), warn)
      this.#failure = undefined
    } catch (cause) {
      const error = cause instanceof ClientError ? cause : new ClientError('CLIENT_ARGUMENT', `${cause}`, { cause })
      if (error.code === 'CLIENT_ARGUMENT') this.error = error
      else if (!isExpected(error, step)) this.#failure = error
      if (error.code === 'CLIENT_OFFLINE' || error.code === 'CLIENT_BAD_ANSWER') return 'again'
      // The server may not have stored every change that the migration was computed from.
      if (error.problem?.code === 'PRECONDITION_FAILED') return 'again'
      this.#refusedUnder = { access }
    }
    return undefined
  }

  #changed(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }
}

/** Returns true for harmless errors: the document was closed, or the user may not write a bookkeeping change. */
function isExpected({ code, problem }: ClientError, { name }: Step): boolean {
  return code === 'CLIENT_CLOSED' || (name === undefined && problem?.code === 'PERMISSION_DENIED')
}

/**
 * Returns the steps to run, in order: the migrations added since the document was created, then their markers.
 * @param isNew whether the document was created on this device, even if its incarnation has no suffix.
 */
function stepsOf(migrations: readonly Migration[], incarnation: string, isNew: boolean): Step[] {
  const first = migrations.findLastIndex((migration) => incarnation.includes(planOf(migration)?.suffix ?? '\0')) + 1
  const later = migrations.slice(first)
  const steps = later.map((migration): Step => {
    const isDone: Step['isDone'] = (doc) => migration.isDone(doc)
    const plan = planOf(migration)
    if (isNew && plan) return { isDone, change: plan.skip }
    return {
      name: migration.name,
      isDone,
      change: (doc, ...rest) => migration.change(plan?.snapshot(doc) ?? doc.snapshot(), ...rest),
    }
  })
  const marks = later.flatMap((migration, i) => planOf(migration)?.retirements(first + i) ?? [])
  return [...steps, ...marks]
}
