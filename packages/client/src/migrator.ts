/**
 * Takes an open document through its migrations whenever it lacks one, is connected, and may be written. Pages load this
 * on demand, so it is passed the functions that it shares with them.
 */
import type { FieldSpecs, Migration } from '@joinery/core'
import type { planOf } from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'
import type { mayWrite } from './access.ts'
import type { ClientContext } from './context.ts'
import type { showsOnlySeed } from './local/replica-state.ts'
import type { connectWaitMs } from './local/retry.ts'
import { type MigrateOptions, migrate, type Step } from './migrate.ts'
import type { DocReplica } from './storage-provider.ts'

export interface MigratorOptions<S extends FieldSpecs> extends MigrateOptions<S> {
  readonly replica: Pick<DocReplica<S>, 'doc' | 'pending' | 'saved' | 'isLive' | 'access'>
  readonly context: Pick<ClientContext, 'migrate' | 'host' | 'limits'>
  readonly migrations: readonly Migration[]
  readonly onStatus: () => void
}

export interface MigratorTools {
  readonly connectWaitMs: typeof connectWaitMs
  readonly mayWrite: typeof mayWrite
  readonly planOf: typeof planOf
  readonly showsOnlySeed: typeof showsOnlySeed
}

export class Migrator<S extends FieldSpecs> {
  /** A step has thrown: `loaded` rejects. */
  error: ClientError | undefined
  /** The server has not taken a migration: the document can be used in its old form. */
  #failure: ClientError | undefined
  /** A step has thrown for deleted records, which keep their old form. */
  #unconverted: ClientError | undefined
  readonly #options: MigratorOptions<S>
  readonly #tools: MigratorTools
  /** The incarnation that was last seen empty. */
  #blank: string | undefined
  /** The incarnation that got its first content here. It lacks the suffix if it was opened without migrations first. */
  #created: string | undefined
  /** The incarnation that lacks nothing. */
  #done: string | undefined
  /** The permissions under which the server refused for good. Others are worth another attempt. */
  #refusedUnder: { readonly access: unknown } | undefined
  #isRunning = false
  #isClosed = false
  #wake = (): void => {}

  /** @param blank the incarnation of the document, if that was empty when it got the migrations. */
  constructor(options: MigratorOptions<S>, tools: MigratorTools, blank: string | undefined) {
    this.#options = options
    this.#tools = tools
    this.#blank = blank
  }

  /** What has gone wrong without stopping the document from being used. */
  get failure(): ClientError | undefined {
    return this.#failure ?? this.#unconverted
  }

  #warn(problem: string, cause: unknown): void {
    const { id, onStatus } = this.#options
    this.#unconverted = new ClientError('CLIENT_ARGUMENT', `${problem}: ${cause}`, { cause })
    console.warn(`Joinery: in the document "${id}", ${problem}:`, cause)
    onStatus()
  }

  /** Whether the document is in an old form. */
  get isBehind(): boolean {
    return this.#next()?.name !== undefined
  }

  /** Whether `loaded` has to wait, given a connection. */
  get isWaiting(): boolean {
    const { replica } = this.#options
    if (!replica.isLive && this.#tools.showsOnlySeed(replica.doc)) return true
    const step = this.#next()
    if (step === undefined || !this.#maySend()) return false
    // A mark is not worth waiting for, and neither is a proxy that answers in place of the server.
    return this.#failure === undefined || (step.name !== undefined && this.#failure.code !== 'CLIENT_BAD_ANSWER')
  }

  /** Something about the connection or the document may have changed. */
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
    const isAllowed = access === undefined || this.#tools.mayWrite(access)
    return !this.#isClosed && !isRefused && this.error === undefined && isAllowed
  }

  #next(): Step | undefined {
    const { migrations, replica } = this.#options
    const { doc } = replica
    if (doc.incarnation === this.#done) return undefined
    if (this.#tools.showsOnlySeed(doc)) {
      this.#blank = doc.incarnation
      return undefined
    }
    if (doc.incarnation === this.#blank && replica.pending > 0) this.#created = this.#blank
    this.#blank = undefined
    const steps = stepsOf(migrations, doc.incarnation, doc.incarnation === this.#created, this.#tools)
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
        const cancel = context.host.setTimer(this.#tools.connectWaitMs(context, failures), resolve)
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

/** A closed document needs no migration, and whoever may not write a field leaves its mark to somebody who may. */
function isExpected({ code, problem }: ClientError, { name }: Step): boolean {
  return code === 'CLIENT_CLOSED' || (name === undefined && problem?.code === 'PERMISSION_DENIED')
}

/**
 * What a document has to take, in order: the migrations that it did not begin with, then their marks.
 * @param isNew whether it was created here, although its incarnation may not say so.
 */
function stepsOf(
  migrations: readonly Migration[],
  incarnation: string,
  isNew: boolean,
  { planOf }: MigratorTools,
): Step[] {
  const first = migrations.findLastIndex((migration) => incarnation.includes(planOf(migration)?.suffix ?? '\0')) + 1
  const later = migrations.slice(first)
  const steps = later.map((migration): Step => {
    const isDone: Step['isDone'] = (doc) => migration.isDone(doc)
    const skip = planOf(migration)?.skip
    if (isNew && skip) return { isDone, change: skip }
    return { name: migration.name, isDone, change: (doc, ...rest) => migration.change(doc.snapshot(), ...rest) }
  })
  const marks = later.flatMap((migration, i) => planOf(migration)?.retirements(first + i) ?? [])
  return [...steps, ...marks]
}
