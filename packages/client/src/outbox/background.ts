/** Opens replicas without a handle. A connection carries a document only once, so they give way to the application. */
import type { FieldSpecs } from '@joinery/core'
import type { ReplicaOptions } from '../document/context.ts'
import type { Documents } from '../document/documents.ts'
import { storageError } from '../local/storage-error.ts'
import type { DocReplica } from '../local/storage-provider.ts'

type BackgroundOptions = Omit<ReplicaOptions<FieldSpecs>, 'after' | `on${string}`>

/** @param until resolves once a condition holds, and tests it whenever the replica changes. */
type Task<T> = (replica: DocReplica<FieldSpecs>, until: (holds: () => unknown) => Promise<void>) => Promise<T>

export class Background {
  readonly #documents: Documents
  readonly #running = new Map<string, { readonly stop: () => void; readonly ended: Promise<void> }>()

  constructor(documents: Documents) {
    this.#documents = documents
  }

  /** Ends a document's task, if it has one, and resolves after its writes. */
  cancel(id: string): Promise<void> | undefined {
    const running = this.#running.get(id)
    running?.stop()
    return running?.ended
  }

  /** Returns a promise while another replica of a closed document is running or writing. */
  ending(id: string): Promise<void> | undefined {
    return this.#running.get(id)?.ended ?? this.#documents.ending(id)
  }

  /**
   * Returns undefined if the task is cancelled. Storage errors are thrown, and not in `client.status`.
   * @param isWanted is asked when the task's turn has come. From then on, `cancel` ends it.
   */
  async run<T>(options: BackgroundOptions, isWanted: () => boolean, task: Task<T>): Promise<T | undefined> {
    const { id } = options
    while (this.ending(id)) await this.ending(id)
    if (!isWanted() || this.#documents.isOpen(id)) return undefined
    let [stop, wake] = [(): void => {}, (): void => {}]
    let failure: unknown
    const onStorageError = (error: unknown): void => {
      if (error === undefined) return
      failure = error
      replica.abandon()
      stop()
    }
    const replica: DocReplica<FieldSpecs> = options.context.replica({
      ...options,
      context: Object.create(options.context, { onStorageError: { value: onStorageError } }),
      isBackground: true,
      after: undefined,
      onChange: () => {},
      onPeers: () => {},
      // An acknowledged edit leaves the outbox, so the purges that could call for its repair must arrive first.
      maySend: () => replica.isLive,
      onStatus: () => {
        wake()
        if (replica.isLive) replica.state?.remote?.send()
      },
    })
    const until = (holds: () => unknown): Promise<void> =>
      new Promise((resolve) => {
        wake = () => void (holds() && resolve())
        wake()
      })
    const result = new Promise<T | undefined>((resolve, reject) => {
      stop = () => resolve(undefined)
      replica.loaded.then(() => task(replica, until)).then(resolve, reject)
    }).finally(() => replica.close())
    const end = (): void => void this.#running.delete(id)
    this.#running.set(id, { stop, ended: result.then(end, end) })
    await result
    if (failure) throw storageError(failure)
    return result
  }
}
